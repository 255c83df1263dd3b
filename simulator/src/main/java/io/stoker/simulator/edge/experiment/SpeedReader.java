package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.edge.trace.GavelRates;
import io.stoker.simulator.edge.trace.PolluxProfiles;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.physics.ComputedSteps;
import io.stoker.simulator.physics.GangSpeed;
import io.stoker.simulator.physics.Interconnect;
import io.stoker.simulator.physics.MeasuredRates;
import io.stoker.simulator.physics.MeasuredSteps;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Reads `speed`: how a gang's run time depends on where it stands.
///
/// ```yaml
/// speed: {step: 400ms, gradients: 14, hidden: 0.5, variation: 0.02, links: {block: 12.5}}
/// speed: {profile: pollux-bert}                # or pollux, for all six applications
/// speed: {profile: gavel, together: true}      # or a model: gavel-resnet-50
/// ```
final class SpeedReader {

    private static final String EXAMPLE = "{step: 400ms, gradients: 14} or {profile: pollux}";
    private static final List<String> COMPUTED =
            List.of("step", "gradients", "hidden", "variation", "links");
    private static final List<String> KEYS =
            List.of("profile", "together", "step", "gradients", "hidden", "variation", "links");
    private static final List<String> LEVELS =
            List.of("island", "node", "rack", "block", "cluster");

    /// Assumed: gradients travel while half of the step is computed, and steps vary by 2 %.
    private static final double HIDDEN = 0.5;

    private static final double VARIATION = 0.02;

    private SpeedReader() {}

    static Optional<GangSpeed> read(Section fields, TraceFolder traces) {
        return fields.section("speed", KEYS, EXAMPLE)
                .map(own ->
                        own.text("profile").isPresent() ? measured(own, traces) : computed(own));
    }

    private static GangSpeed computed(Section own) {
        if (own.tree("together").isPresent()) {
            throw new ExperimentException(
                    own.at("together"), "speed.together: goes with profile: gavel");
        }
        double step = own.duration("step").orElseThrow(() -> missing(own, "step")) / 1_000.0;
        if (step == 0) {
            throw own.wrong("step", "more than 0 ms");
        }
        return new ComputedSteps(
                step,
                own.gigabytes("gradients", true).orElseThrow(() -> missing(own, "gradients")),
                own.number("hidden", 0, 1).orElse(HIDDEN),
                own.number("variation", 0, 1).orElse(VARIATION),
                links(own));
    }

    private static ExperimentException missing(Section own, String key) {
        return new ExperimentException(
                own.mark(), "speed: key \"%s\" is missing; write %s".formatted(key, EXAMPLE));
    }

    private static Interconnect links(Section own) {
        Interconnect usual = Interconnect.DGX_H100;
        Optional<Section> stated = own.section("links", LEVELS, "{rack: 50, block: 12.5}");
        return stated.isEmpty()
                ? usual
                : new Interconnect(
                        link(stated.get(), "island", usual.island()),
                        link(stated.get(), "node", usual.node()),
                        link(stated.get(), "rack", usual.rack()),
                        link(stated.get(), "block", usual.block()),
                        link(stated.get(), "cluster", usual.cluster()));
    }

    private static Interconnect.Link link(Section stated, String level, Interconnect.Link usual) {
        return new Interconnect.Link(
                stated.positive(level, 1e6).orElse(usual.gigabytesPerSecond()),
                usual.latencyMicros());
    }

    private static GangSpeed measured(Section own, TraceFolder traces) {
        for (String key : COMPUTED) {
            if (own.tree(key).isPresent()) {
                throw new ExperimentException(
                        own.at(key), "speed.%s: does not go with profile".formatted(key));
            }
        }
        String profile = own.text("profile").orElse("");
        boolean together = own.truth("together").orElse(false);
        try {
            if (profile.equals("gavel") || profile.startsWith("gavel-")) {
                return new MeasuredRates(models(own, profile, traces), together);
            }
            if (together) {
                throw new ExperimentException(
                        own.at("together"), "speed.together: goes with profile: gavel");
            }
            return new MeasuredSteps(
                    applications(own, profile).stream()
                            .map(name -> PolluxProfiles.read(traces, name))
                            .toList());
        } catch (TraceException wrong) {
            throw new ExperimentException(own.at("profile"), "speed: " + wrong.getMessage());
        }
    }

    private static List<String> applications(Section own, String profile) {
        if (profile.equals("pollux")) {
            return PolluxProfiles.NAMES;
        }
        List<String> known = PolluxProfiles.NAMES.stream().map(name -> "pollux-" + name).toList();
        if (!known.contains(profile)) {
            throw own.wrong(
                    "profile", "pollux, gavel, gavel-MODEL or one of " + String.join(", ", known));
        }
        return List.of(profile.substring("pollux-".length()));
    }

    /// {@return the models that the profile names, in all their batch sizes}
    private static List<MeasuredRates.Model> models(
            Section own, String profile, TraceFolder traces) {
        List<MeasuredRates.Model> all = GavelRates.read(traces);
        List<MeasuredRates.Model> found =
                all.stream()
                        .filter(model ->
                                profile.equals("gavel")
                                        || profile.equals("gavel-" + family(model.name())))
                        .toList();
        if (found.isEmpty()) {
            String families =
                    String.join(
                            ", ",
                            all.stream().map(each -> family(each.name())).distinct().toList());
            throw own.wrong("profile", "gavel- and one of " + families);
        }
        return found;
    }

    /// {@return `resnet-50` for `ResNet-50 (batch size 64)`}
    private static String family(String model) {
        return model.replaceFirst(" \\(.*", "").toLowerCase(Locale.ROOT);
    }
}
