package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ContentId;
import java.io.IOException;

/// A checkpoint cannot be restored from this node alone: a chunk of it is lost or damaged here.
public final class MissingChunkException extends IOException {
    private static final long serialVersionUID = 1;

    MissingChunkException(ContentId chunk) {
        super("chunk " + chunk + " of the checkpoint is lost or damaged on this node");
    }
}
