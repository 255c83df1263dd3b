package io.stoker.agent.store.disk;

import java.io.IOException;
import java.nio.file.Path;

/// A checkpoint was written to while the store read it, so what was read may be half old and half
/// new.
public final class ChangedMeanwhileException extends IOException {
    private static final long serialVersionUID = 1;

    public ChangedMeanwhileException(Path checkpoint) {
        super(
                "%s changed while it was read; save each checkpoint under a name of its own"
                        .formatted(checkpoint));
    }
}
