package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuRequestBuilder;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.spec.document.BareNumbers;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.GpuNames;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Tree;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// Reads what each worker needs: `gpus`, `cpus`, `memory`, `bandwidth`, `scratch` and `power`, flat
/// or below `resources`.
final class ResourceFields {

    /// CPU of a worker that asks for no GPU and names no CPU: one core, so that such jobs cannot
    /// pile up on one node without bound.
    private static final int DEFAULT_CPU_MILLI = 1_000;

    private final Supplier<Collection<String>> gpuTypes;
    private final ClusterGpus cluster;
    final SiteGpuNames site;

    /// The types of the last [#read], as they were written.
    private List<String> written = List.of();

    /// @param gpuTypes those of the cluster
    ResourceFields(Supplier<Collection<String>> gpuTypes, ClusterGpus cluster, SiteGpuNames site) {
        this.site = site;
        this.cluster = cluster;
        this.gpuTypes = gpuTypes;
    }

    List<String> written() {
        return written;
    }

    WorkerRequest read(Fields job) {
        written = List.of();
        Optional<Fields> resources = job.map("resources");
        Fields fields = resources.orElse(job);
        if (resources.isPresent()) {
            for (String name :
                    List.of(
                            "gpus",
                            "cpus",
                            "memory",
                            "bandwidth",
                            "scratch",
                            "power",
                            "requests")) {
                if (job.has(name)) {
                    job.wrong(name, "cannot be combined with resources; give it in one place");
                }
            }
        } else {
            job.has("gpus");
        }
        GpuRequest gpus = gpus(fields);
        OptionalLong cpus =
                fields.quantity("cpus", "cores such as 2, 0.5 or 500m", Quantities::cpuMilli);
        long memory =
                fields.quantity("memory", "a size such as 64GiB", Quantities::memoryMib).orElse(0);
        long network =
                fields.quantity(
                                "bandwidth",
                                "Mbit/s, or a rate such as 10Gbit",
                                Quantities::networkMbps)
                        .orElse(0);
        long scratch =
                fields.quantity("scratch", "a size such as 500GiB", Quantities::memoryMib)
                        .orElse(0);
        long power =
                fields.quantity("power", "watts such as 350 or 350W", Quantities::watts).orElse(0);
        BareNumbers.requireSizeUnit(fields, "memory");
        BareNumbers.requireSizeUnit(fields, "scratch");
        NamedResources named =
                fields.made(
                        "requests",
                        NamedResources.NONE,
                        () -> NamedResources.of(fields.textMap("requests")));
        fields.notYet("localDisk", "request local disk space with scratch");
        resources.ifPresent(Fields::finish);
        long cpuMilli = cpus.orElse(gpus.count() == 0 ? DEFAULT_CPU_MILLI : 0);
        if (gpus.count() == 0 && cpuMilli == 0) {
            // Any number of such workers would fit on one node.
            fields.wrong(
                    "cpus",
                    "expected more than 0 for a worker without GPUs, such as 100m, found 0");
        }
        WorkerRequest plain =
                fields.made(
                        "cpus",
                        WorkerRequest.gpus(0),
                        () -> new WorkerRequest(gpus, Math.toIntExact(cpuMilli), memory));
        return fields.made(
                "power",
                plain,
                () ->
                        plain.withIo((int) network, scratch)
                                .withPowerWatts((int) power)
                                .withNamed(named));
    }

    private GpuRequest gpus(Fields fields) {
        Optional<Tree> value = fields.tree("gpus");
        if (value.isEmpty()) {
            return GpuRequest.NONE;
        }
        return switch (value.get()) {
            case Tree.Scalar scalar ->
                    fields.made("gpus", GpuRequest.NONE, () -> ofText(scalar.text()));
            case Tree.Entries map -> detailed(fields);
            case Tree.Items items -> {
                fields.wrong(
                        "gpus",
                        "expected a number, \"H100:8\" or {type: H100, count: 8}, found "
                                + items.described());
                yield GpuRequest.NONE;
            }
        };
    }

    private GpuRequest detailed(Fields fields) {
        Fields inner = fields.map("gpus").orElseThrow();
        String count = inner.text("count").orElse("1");
        List<String> types = inner.texts("type").orElse(List.of());
        long memory =
                inner.quantity("memory", "a size such as 40GiB", Quantities::memoryMib).orElse(0);
        Isolation isolation = isolation(inner);
        Optional<String> mig = inner.text("mig");
        GpuRequest plain = inner.made("count", GpuRequest.NONE, () -> ofCount(count));
        inner.finish();
        if (mig.isPresent()) {
            return inner.made("mig", GpuRequest.NONE, () -> mig(mig.get(), plain, memory, types));
        }
        GpuRequest typed = inner.made("type", GpuRequest.NONE, () -> of(plain, memory, types));
        return inner.made("isolation", typed, () -> typed.withIsolation(isolation));
    }

    private static Isolation isolation(Fields inner) {
        Optional<String> word = inner.text("isolation");
        Optional<Isolation> level = word.flatMap(Isolation::of);
        if (word.isPresent() && level.isEmpty()) {
            inner.wrong("isolation", "expected none, memory or hardware, found " + word.get());
        }
        return level.orElse(Isolation.NONE);
    }

    private GpuRequest mig(String profile, GpuRequest plain, long memoryMib, List<String> types) {
        if (!plain.equals(GpuRequest.whole(1)) || memoryMib > 0) {
            throw new IllegalArgumentException(
                    "gpus.mig: a worker has one slice, whose size the profile says; expected count and memory to be left out");
        }
        return cluster.mig(profile, names(types));
    }

    private GpuRequest ofText(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 0) {
            boolean typeAlone = text.matches("[A-Za-z].*");
            return typeAlone ? ofAny(GpuRequest.whole(1), text) : ofCount(text);
        }
        return ofAny(ofCount(text.substring(colon + 1)), text.substring(0, colon));
    }

    /// {@return types written `H100|A100` are alternatives of equal rank; a list is an order}
    private GpuRequest ofAny(GpuRequest plain, String types) {
        GpuRequest made = of(plain, 0, List.of(types.split("\\|")));
        return made.types().size() > 1 ? made.withAnyOrder() : made;
    }

    private GpuRequest of(GpuRequest plain, long memoryMib, List<String> types) {
        written = types;
        List<String> clean = names(types);
        // A size in a name, as in A100-80GB, counts unless the cluster's own names tell sizes
        // apart.
        boolean models = clean.stream().allMatch(type -> GpuNames.minMemoryMib(type) == 0);
        long named = types.stream().mapToLong(GpuNames::minMemoryMib).min().orElse(0);
        long wanted = memoryMib == 0 && models ? named : cluster.memoryMib(memoryMib, clean);
        return GpuRequestBuilder.builder(plain)
                .memoryMib(plain.count() == 0 ? 0 : wanted)
                .types(plain.count() == 0 ? List.of() : clean)
                .build();
    }

    private List<String> names(List<String> types) {
        Collection<String> known = types.isEmpty() ? List.of() : gpuTypes.get();
        List<String> names =
                types.stream()
                        .map(type -> JobSpec.requireText("gpus.type", type.strip(), 64))
                        .flatMap(type ->
                                GpuNames.exactType(type, cluster.gpus())
                                        .map(List::of)
                                        .orElseGet(() -> GpuNames.resolve(type, known))
                                        .stream())
                        .distinct()
                        .toList();
        // The scheduler counts a GPU once for each type that matches it.
        return names.stream()
                .filter(type ->
                        known.contains(type)
                                || type.equals(GpuNames.model(type))
                                || !names.contains(GpuNames.model(type)))
                .toList();
    }

    /// {@return the request for a count: a whole number, or a fraction of one GPU}
    static GpuRequest ofCount(String text) {
        String word = text.strip();
        BigDecimal count =
                Quantities.number(word)
                        .filter(number -> number.abs().compareTo(BigDecimal.valueOf(1e9)) < 0)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "gpus: expected a number such as 2 or 0.5, or \"H100:8\", found "
                                                + word));
        long milli = count.movePointRight(3).setScale(0, RoundingMode.HALF_UP).longValueExact();
        if (milli == 0 && count.signum() != 0) {
            throw new IllegalArgumentException(
                    "gpus: expected 0, or at least 0.001, found " + word);
        }
        if (milli > 0 && milli < GpuRequest.WHOLE_MILLI) {
            return new GpuRequest(1, (int) milli, 0, List.of());
        }
        if (milli < 0 || milli > GpuRequest.MAX_PER_NODE * 1_000L) {
            throw new IllegalArgumentException(
                    "gpus: expected 0 to %d per worker, found %s"
                            .formatted(GpuRequest.MAX_PER_NODE, word));
        }
        if (milli % GpuRequest.WHOLE_MILLI != 0) {
            throw new IllegalArgumentException(
                    "gpus: expected a whole number, or a part of one GPU, found " + word);
        }
        return GpuRequest.whole((int) (milli / GpuRequest.WHOLE_MILLI));
    }
}
