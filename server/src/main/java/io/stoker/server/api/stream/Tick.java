package io.stoker.server.api.stream;

import io.stoker.api.stream.StreamReset;
import io.stoker.server.access.Caller;
import io.stoker.server.api.resource.EventShape;
import io.stoker.server.api.resource.Topic;
import io.stoker.server.view.Views;
import io.stoker.server.view.Views.Recorded;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Looks at what changed since the last tick and tells the clients. Owned by the ticker's thread.
final class Tick {
    static final String HEATMAP = "heatmap";

    private final Caller caller;
    private final Views views;
    private final Views history;
    private final Map<String, Topic> topics;
    private final Heatmap heatmap;
    private long seen;

    /// @param history all that happened, so that what is missing in it is known to be lost
    /// @param topics by name
    /// @param caller knows whose view of the cluster this is
    Tick(Views views, Views history, Map<String, Topic> topics, Caller caller) {
        this.history = history;
        this.caller = caller;
        this.views = views;
        this.topics = topics;
        this.heatmap = new Heatmap(views);
        this.seen = newest(history);
    }

    /// {@return sequence of the newest event that the views show; no later tick ends before it}
    static long newest(Views history) {
        long shown = history.index();
        List<Recorded> kept = history.eventsAfter(0, EventShape.ALL);
        return kept.isEmpty()
                ? 0
                : kept.getFirst().sequence()
                        - 1
                        + kept.stream().filter(one -> one.index() <= shown).count();
    }

    /// What happened between two ticks.
    ///
    /// @param lost how many events before these are not kept any more
    /// @param last sequence of the newest event that was looked at
    private record Span(List<Recorded> events, long lost, long last) {}

    void once(Collection<StreamClient> clients, String boot) {
        Span span = between(seen, Long.MAX_VALUE);
        seen = span.last();
        String id = boot + "-" + seen;
        Topic.Changes changes = new Topic.Changes(span.events(), span.lost(), false, false);
        Map<String, Optional<StreamClient.Message>> shared = new LinkedHashMap<>();
        for (StreamClient client : clients) {
            if (client.takeFresh()) {
                welcome(client, id);
            } else {
                tell(client, changes, id, shared);
            }
            if (client.wants(HEATMAP)) {
                heatmap.tell(client, id);
            }
        }
        heatmap.endTick();
    }

    // Only events whose images are shown already: the views run behind the events within one turn
    // of the brain.
    private Span between(long sequence, long until) {
        long shown = views.index();
        List<Recorded> found = history.eventsAfter(sequence, EventShape.ALL);
        long lost =
                found.isEmpty() ? 0 : Math.min(until, found.getFirst().sequence() - 1) - sequence;
        long last = sequence + lost;
        List<Recorded> events = new ArrayList<>(found.size());
        for (Recorded one : found) {
            if (one.index() > shown || one.sequence() > until) {
                break;
            }
            last = one.sequence();
            if (views.shows(one.event())) {
                events.add(views.shown(one));
            }
        }
        return new Span(events, lost, last);
    }

    private void welcome(StreamClient client, String id) {
        client.takeReset()
                .ifPresent(reason ->
                        client.offer(
                                StreamClient.Message.of("reset", id, "", new StreamReset(reason))));
        // What has happened since this tick began is the next one's to tell.
        Span missed = between(client.joinedAfter(), seen);
        Topic.Changes changes =
                new Topic.Changes(missed.events(), missed.lost(), true, client.resumes());
        tell(client, changes, id, new LinkedHashMap<>());
    }

    /// @param shared the messages that were made of these changes already, by topic
    private void tell(
            StreamClient client,
            Topic.Changes changes,
            String id,
            Map<String, Optional<StreamClient.Message>> shared) {
        for (String subscription : client.topics()) {
            String[] parts = subscription.split(":");
            Topic topic = topics.get(parts[0]);
            if (topic == null) {
                continue; // The heatmap follows.
            }
            // What a job runs is not for everybody, so one resource is read as the client.
            Optional<StreamClient.Message> message =
                    topic.hasId()
                            ? caller.as(
                                    client.who(),
                                    () -> message(topic, changes, Long.parseLong(parts[1]), id))
                            : shared.computeIfAbsent(
                                    subscription, _ -> message(topic, changes, 0, id));
            message.ifPresent(client::offer);
        }
    }

    private static Optional<StreamClient.Message> message(
            Topic topic, Topic.Changes changes, long resource, String id) {
        return topic.message()
                .apply(changes, resource)
                .map(data -> StreamClient.Message.of(topic.name(), id, "", data));
    }
}
