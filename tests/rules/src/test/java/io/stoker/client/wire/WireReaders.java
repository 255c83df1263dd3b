package io.stoker.client.wire;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;

/// Lets the fuzz test reach readers that are not public.
public final class WireReaders {

    private WireReaders() {}

    public static Object answer(byte[] bytes) throws IOException {
        try (Socket unconnected = new Socket()) {
            return HttpWire.answer(new ByteArrayInputStream(bytes), unconnected)
                    .body()
                    .readAllBytes();
        }
    }
}
