package io.stoker.dist.verb.simulate;

import io.stoker.simulator.edge.trace.BrokenRow;
import io.stoker.simulator.edge.trace.RequestTrace;
import io.stoker.simulator.profile.TraceProfile;
import io.stoker.simulator.report.Distribution;
import io.stoker.spec.json.Json;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a trace is like, as JSON.
final class TraceJson {

    private static final MathContext DIGITS = new MathContext(9);

    private TraceJson() {}

    static Json of(String format, TraceProfile profile, List<BrokenRow> broken) {
        Map<String, Json> all = new LinkedHashMap<>();
        all.put("format", Json.of(format));
        all.put("jobs", Json.of(profile.jobs()));
        all.put("start", start(profile.originAt()));
        all.put("spanSeconds", number(profile.spanSeconds()));
        all.put("gpuHours", number(profile.gpuHours()));
        all.put("offeredGpus", number(profile.offeredGpus()));
        all.put("peakGpus", number(profile.demand().peakGpus()));
        all.put("gpus", distribution(profile.gpus()));
        all.put("runSeconds", distribution(profile.runSeconds()));
        all.put("gapSeconds", distribution(profile.gapSeconds()));
        all.put("jobsPerHourByHour", numbers(profile.pattern().hours()));
        all.put("jobsPerHourByDay", numbers(profile.pattern().days()));
        all.put("firstDay", Json.of(profile.pattern().firstDay()));
        all.put("sizes", groups(profile.sizes()));
        all.put("users", groups(profile.users()));
        all.put("leftOut", reasons(broken));
        return new Json.Obj(all);
    }

    static Json of(RequestTrace requests) {
        Map<String, Json> all = new LinkedHashMap<>();
        all.put("requests", number(requests.requests()));
        all.put("start", start(requests.originAt()));
        all.put("slotSeconds", number(requests.slotSeconds()));
        all.put("requestsPerSecond", numbers(requests.rates()));
        all.put("promptTokens", optional(requests.promptTokens()));
        all.put("answerTokens", optional(requests.answerTokens()));
        all.put("leftOut", reasons(requests.broken()));
        return new Json.Obj(all);
    }

    private static Json start(long originAt) {
        return originAt == 0 ? Json.NULL : Json.of(Instant.ofEpochMilli(originAt).toString());
    }

    private static Json optional(Optional<Distribution> of) {
        return of.map(TraceJson::distribution).orElse(Json.NULL);
    }

    private static Json distribution(Distribution of) {
        Map<String, Json> all = new LinkedHashMap<>();
        all.put("mean", number(of.mean()));
        all.put("p50", number(of.p50()));
        all.put("p90", number(of.p90()));
        all.put("p99", number(of.p99()));
        return new Json.Obj(all);
    }

    private static Json groups(List<TraceProfile.Group> groups) {
        return new Json.Arr(
                groups.stream()
                        .<Json>map(group -> {
                            Map<String, Json> one = new LinkedHashMap<>();
                            one.put("name", Json.of(group.name()));
                            one.put("jobs", Json.of(group.jobs()));
                            one.put("gpuHours", number(group.gpuHours()));
                            one.put("runSeconds", distribution(group.runSeconds()));
                            return new Json.Obj(one);
                        })
                        .toList());
    }

    private static Json reasons(List<BrokenRow> broken) {
        return new Json.Arr(
                BrokenRow.reasons(broken).stream()
                        .<Json>map(reason -> {
                            Map<String, Json> one = new LinkedHashMap<>();
                            one.put("rows", Json.of(reason.rows()));
                            one.put("firstLine", Json.of(reason.example().line()));
                            one.put("message", Json.of(reason.example().message()));
                            return new Json.Obj(one);
                        })
                        .toList());
    }

    private static Json numbers(List<Double> values) {
        return new Json.Arr(values.stream().map(TraceJson::number).toList());
    }

    private static Json number(double value) {
        return new Json.Num(
                new BigDecimal(value).round(DIGITS).stripTrailingZeros().toPlainString());
    }
}
