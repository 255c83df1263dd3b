package io.stoker.spec.jobfile;

import io.stoker.model.Admission;
import io.stoker.model.WaitFor;
import io.stoker.spec.document.BareNumbers;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.SubmitterClock;
import io.stoker.spec.document.Tree;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// `time.deadline`: a time, a duration from now, or a map that also says whether the deadline is to
/// be promised.
///
/// @param at epoch ms, 0 for none
record DeadlineFields(long at, Admission admission) {

    static DeadlineFields read(Fields time, SubmitterClock clock) {
        Optional<Tree> value = time.tree("deadline");
        if (value.isEmpty() || !(value.get() instanceof Tree.Entries)) {
            BareNumbers.requireTimeUnit(time, "deadline");
            return new DeadlineFields(clock.deadline(time, "deadline").orElse(0), Admission.NONE);
        }
        return time.map("deadline")
                .map(fields -> map(fields, clock))
                .orElse(new DeadlineFields(0, Admission.NONE));
    }

    /// {@return `time.waitFor`, the hours to wait for within the deadline}
    static WaitFor waitFor(Fields time) {
        Map<String, WaitFor> words = new LinkedHashMap<>();
        for (WaitFor each : WaitFor.values()) {
            words.put(each.word(), each);
        }
        return time.choice("waitFor", words).orElse(WaitFor.NONE);
    }

    private static DeadlineFields map(Fields fields, SubmitterClock clock) {
        if (fields.has("at") == fields.has("in")) {
            fields.missing("at", "expected either at, a time, or in, a duration from now");
        }
        BareNumbers.requireTimeUnit(fields, "at");
        BareNumbers.requireTimeUnit(fields, "in");
        long at = clock.deadline(fields, "at").orElse(0);
        OptionalLong in = fields.durationMillis("in");
        Admission admission =
                fields.text("admission")
                        .map(word -> admission(fields, word))
                        .orElse(Admission.NONE);
        fields.finish();
        return new DeadlineFields(in.isPresent() ? clock.now() + in.getAsLong() : at, admission);
    }

    private static Admission admission(Fields fields, String word) {
        for (Admission each : Admission.values()) {
            if (each != Admission.NONE && each.word().equalsIgnoreCase(word)) {
                return each;
            }
        }
        fields.wrong("admission", "expected best-effort, preferred or guaranteed, found " + word);
        return Admission.NONE;
    }
}
