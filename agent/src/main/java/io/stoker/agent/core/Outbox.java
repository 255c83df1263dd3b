package io.stoker.agent.core;

import io.stoker.agent.core.AgentAction.Level;
import io.stoker.agent.core.AgentAction.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/// Collects the actions of one step of [AgentCore], and numbers its reports. One writer.
final class Outbox {
    final Reports reports = new Reports();

    /// Whether the stream to a leader is registered, so that reports can be sent.
    boolean registered;

    private List<AgentAction> actions = new ArrayList<>();
    private long nextReport;

    Outbox(long nextReport) {
        this.nextReport = nextReport;
    }

    List<AgentAction> drain() {
        List<AgentAction> all = actions;
        actions = new ArrayList<>();
        return all;
    }

    void add(AgentAction action) {
        actions.add(action);
    }

    /// Sends a report, now or after the next registration, until it is acknowledged.
    ///
    /// @return its number
    long report(long now, LongFunction<Message> numbered) {
        long number = nextReport++;
        Message message = numbered.apply(number);
        reports.add(number, message, now);
        if (registered) {
            say(message);
        }
        return number;
    }

    void say(Message message) {
        actions.add(new AgentAction.Say(message));
    }

    void note(Level level, String text) {
        actions.add(new AgentAction.Note(level, text));
    }
}
