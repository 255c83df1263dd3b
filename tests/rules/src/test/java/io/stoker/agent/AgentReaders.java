package io.stoker.agent;

import io.stoker.protocol.proto.ToAgent;
import java.io.IOException;
import java.nio.file.Path;

/// Lets the fuzz test reach readers that are not public.
public final class AgentReaders {

    private AgentReaders() {}

    public static Object order(byte[] bytes) throws Exception {
        return Wire.decode(ToAgent.parseFrom(bytes));
    }

    public static Object journal(Path file) throws IOException {
        try (AgentJournal journal = new AgentJournal(file)) {
            return journal.unseen();
        }
    }
}
