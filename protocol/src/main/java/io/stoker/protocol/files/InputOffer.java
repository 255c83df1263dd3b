package io.stoker.protocol.files;

import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.util.List;

/// What a controller tells a node about one input of a job that starts there.
///
/// The node sends `START` with the numbers of its job and of the input, and gets this as `READY`.
/// If it answers `READY`, each part follows as `START` with its folder, an archive in `DATA`, and
/// `EXIT`; then comes `END`. Between parts, `READY` means that the node must wait for its turn.
/// `FAILED` ends the copy, and `ERRORS` does so for a cause that may pass.
///
/// @param folder the input's path below a node's outputs
/// @param version changes when the input's job runs again
/// @param completed whether that job has succeeded, so that its outputs are expected to be whole
/// @param user that job's user
/// @param tasks the number of folders of an array's tasks, if all parts are on the asking node
/// @param problem why nothing can be copied; empty if it can
public record InputOffer(
        String folder,
        String version,
        boolean completed,
        String user,
        boolean onThisNode,
        int tasks,
        String problem) {

    public void writeTo(Frames frames) throws IOException {
        frames.write(
                Frames.Type.READY,
                folder,
                version,
                Boolean.toString(completed),
                user,
                Boolean.toString(onThisNode),
                Integer.toString(tasks),
                problem);
    }

    public static InputOffer readFrom(Frames frames) throws IOException {
        List<String> words = ChunkSender.expect(frames, Frames.Type.READY).words();
        if (words.size() < 7
                || !words.get(0).matches("\\d{1,18}(/\\d{1,10})?")
                || !words.get(5).matches("\\d{1,9}")) {
            throw new IOException("the controller's answer about an input is malformed");
        }
        return new InputOffer(
                words.get(0),
                words.get(1),
                Boolean.parseBoolean(words.get(2)),
                words.get(3),
                Boolean.parseBoolean(words.get(4)),
                Integer.parseInt(words.get(5)),
                words.get(6));
    }
}
