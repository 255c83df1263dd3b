package io.stoker.protocol.result;

import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPeer;
import io.stoker.protocol.proto.ResultRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/// A node's disk, the store, or a tunnel to one of them.
public interface ResultSource {

    ResultManifest list(ResultFolder folder, ResultRequest.Listing listing) throws IOException;

    /// {@return these files as a [FileStream]} The caller reads it to its end, or gives up the
    /// source.
    InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException;

    /// {@return the node from which a listed folder can be read directly, if there is one}
    default ResultPeer locate(ResultFolder folder) throws IOException {
        return ResultPeer.getDefaultInstance();
    }
}
