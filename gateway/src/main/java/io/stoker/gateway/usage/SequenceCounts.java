package io.stoker.gateway.usage;

import io.stoker.model.key.TokenCount;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Adds up the token counts of an answer. Within one sequence they are running totals, and a count
/// that names no sequence is the sum of all.
final class SequenceCounts {
    private static final int MAX_SEQUENCES = 4_096;

    private static final class Count {
        long prompt = -1;
        long completion = -1;

        void raise(AnswerPart part) {
            prompt = Math.max(prompt, part.prompt());
            completion = Math.max(completion, part.completion);
        }

        void add(long morePrompt, long moreCompletion) {
            prompt = morePrompt < 0 ? prompt : Math.max(0, prompt) + morePrompt;
            completion = moreCompletion < 0 ? completion : Math.max(0, completion) + moreCompletion;
        }

        boolean isEmpty() {
            return prompt < 0 && completion < 0;
        }
    }

    private final Count sum = new Count();
    private final Map<Long, Count> sequences = new HashMap<>();
    private long uncountedEvents;
    private long eventsSinceCount;
    private boolean ofChoices;
    private boolean finalCount;
    private boolean initialCount;
    private boolean uncertain;
    private boolean tooMany;

    /// Takes a whole answer, one of its lines, or an element of its list.
    void addWhole(AnswerPart part, boolean inList) {
        // llama.cpp reports only the first of several choices.
        int factor = part.hasTimings ? Math.max(1, part.choices) : 1;
        uncertain |= factor > 1 || inList && !part.hasCount();
        if (inList || factor > 1) {
            sum.add(factor * part.prompt(), factor * part.completion);
        } else {
            sum.raise(part);
        }
        finalCount = part.inUsage && !inList;
    }

    void addEvent(AnswerPart part) {
        ofChoices |= part.choices > 0;
        if (!part.hasCount()) {
            addUncounted(part);
            return;
        }
        eventsSinceCount = 0;
        initialCount = part.initialUsage;
        // In a stream, llama.cpp reports each choice by itself, and names none.
        boolean separate = part.hasTimings && part.inUsage;
        finalCount =
                part.inUsage
                        && !initialCount
                        && part.completion > 0
                        && (separate || part.choices == 0);
        if (separate) {
            sum.add(part.prompt(), part.completion);
        } else if (part.index < 0 || part.choices > 1) {
            sum.raise(part);
        } else if (sequence(part.index) instanceof Count own) {
            own.raise(part);
        } else {
            uncountedEvents++;
        }
    }

    private void addUncounted(AnswerPart part) {
        if (part.failure() == 0 && !part.isOpening()) {
            uncountedEvents++;
            eventsSinceCount++;
        }
        finalCount &= part.choices == 0;
        if (part.choices > 0 && part.index >= 0) {
            sequence(part.index);
        }
    }

    private @Nullable Count sequence(long index) {
        Count own =
                sequences.size() < MAX_SEQUENCES
                        ? sequences.computeIfAbsent(index, _ -> new Count())
                        : sequences.get(index);
        tooMany |= own == null;
        return own;
    }

    /// @param whole whether the answer ended as it should
    /// @param choices for each prompt, which counts once for all of them
    /// @param promptEstimate used if the engine gave no count
    /// @param completionEstimate likewise, beside one token for each event
    TokenCount total(boolean whole, int choices, long promptEstimate, long completionEstimate) {
        Count all = sum.isEmpty() ? sumOfSequences(ofChoices ? choices : 1) : sum;
        long generated = Math.max(0, all.completion);
        if (all.prompt >= 0
                && (whole || finalCount)
                && isComplete()
                && (all.completion >= 0 || !ofChoices)) {
            return new TokenCount(0, 1, all.prompt, generated, 0);
        }
        if (tooMany) {
            return new TokenCount(
                    0, 1, Math.max(all.prompt, promptEstimate), generated + uncountedEvents, 1);
        }
        return new TokenCount(
                0,
                1,
                all.prompt > 0 ? all.prompt : promptEstimate,
                Math.max(
                        uncountedEvents,
                        (all.completion < 0 ? completionEstimate : generated) + eventsSinceCount),
                1);
    }

    private boolean isComplete() {
        return !uncertain
                && !initialCount
                && (!sum.isEmpty()
                        || !tooMany && sequences.values().stream().noneMatch(Count::isEmpty));
    }

    private Count sumOfSequences(int choices) {
        Count all = new Count();
        Set<Long> prompts = new HashSet<>();
        sequences.forEach((index, one) ->
                all.add(
                        one.prompt >= 0 && prompts.add(index / choices) ? one.prompt : -1,
                        one.completion));
        return all;
    }
}
