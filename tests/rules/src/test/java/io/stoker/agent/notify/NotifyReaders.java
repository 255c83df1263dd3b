package io.stoker.agent.notify;

import java.io.IOException;

/// Lets the fuzz test reach readers that are not public.
public final class NotifyReaders {

    private NotifyReaders() {}

    public static Object progress(byte[] bytes) throws IOException {
        return ProgressFile.read(bytes);
    }
}
