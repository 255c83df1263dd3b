package io.stoker.server.api.stream;

import io.stoker.api.stream.StreamReset;
import io.stoker.server.access.Caller;
import io.stoker.server.api.resource.EventShape;
import io.stoker.server.api.resource.Topic;
import io.stoker.server.view.Views;
import io.stoker.server.view.Views.Recorded;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Looks at what changed since the last tick and tells the clients. Owned by the ticker's thread.
final class Tick {
    static final String HEATMAP = "heatmap";

    /// The id until a new client has its first state. It is of no lead, so it resumes with a reset.
    private static final String NO_STATE = "0-0";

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
        String before = boot + "-" + seen;
        Span span = between(seen, Long.MAX_VALUE);
        seen = span.last();
        String id = boot + "-" + seen;
        Topic.Changes changes = new Topic.Changes(span.events(), span.lost(), false, false);
        Map<String, Optional<StreamClient.Message>> shared = new LinkedHashMap<>();
        for (StreamClient client : clients) {
            if (client.takeFresh()) {
                welcome(
                        client,
                        client.resumes() ? boot + "-" + client.joinedAfter() : NO_STATE,
                        id);
            } else {
                offer(client, messages(client, changes, shared), before, id);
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

    private void welcome(StreamClient client, String before, String id) {
        List<StreamClient.Message> messages = new ArrayList<>();
        client.takeReset()
                .map(reason -> StreamClient.Message.of("reset", "", "", new StreamReset(reason)))
                .ifPresent(messages::add);
        // What has happened since this tick began is the next one's to tell.
        Span missed = between(client.joinedAfter(), seen);
        Topic.Changes changes =
                new Topic.Changes(missed.events(), missed.lost(), true, client.resumes());
        messages.addAll(messages(client, changes, new LinkedHashMap<>()));
        offer(client, messages, before, id);
    }

    /// Only the last message has the new id, so a client that leaves earlier gets the tick again.
    /// Events go last: the other messages are states, which may be repeated.
    private static void offer(
            StreamClient client, List<StreamClient.Message> messages, String before, String id) {
        messages.sort(Comparator.comparing(one -> one.topic().equals("events")));
        for (int i = 0; i < messages.size(); i++) {
            client.offer(messages.get(i).withId(i == messages.size() - 1 ? id : before));
        }
    }

    /// @param shared the messages that were made of these changes already, by topic
    private List<StreamClient.Message> messages(
            StreamClient client,
            Topic.Changes changes,
            Map<String, Optional<StreamClient.Message>> shared) {
        List<StreamClient.Message> messages = new ArrayList<>();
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
                                    () -> message(topic, changes, Long.parseLong(parts[1])))
                            : shared.computeIfAbsent(subscription, _ -> message(topic, changes, 0));
            message.ifPresent(messages::add);
        }
        return messages;
    }

    private static Optional<StreamClient.Message> message(
            Topic topic, Topic.Changes changes, long resource) {
        return topic.message()
                .apply(changes, resource)
                .map(data -> StreamClient.Message.of(topic.name(), "", "", data));
    }
}
