package io.stoker.protocol.files;

import java.io.IOException;

/// Whose rights a file system call is made with.
public interface FileRights {

    /// Those of this process.
    FileRights OWN =
            new FileRights() {
                @Override
                public <T> T run(Call<T> call) throws IOException {
                    return call.run();
                }
            };

    @FunctionalInterface
    interface Call<T> {
        T run() throws IOException;
    }

    <T> T run(Call<T> call) throws IOException;
}
