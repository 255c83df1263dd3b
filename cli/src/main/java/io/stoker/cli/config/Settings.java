package io.stoker.cli.config;

import io.stoker.agent.logs.LogSpace;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.agent.workdir.OutputSpace;
import io.stoker.cli.CliFailure;
import io.stoker.cli.output.Spans;
import io.stoker.model.Isolation;
import io.stoker.server.access.IssuerConfig;
import io.stoker.spec.document.Quantities;
import java.net.URI;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/// The settings of one process, each with its origin. Made by [SettingsLoader].
public final class Settings {
    private final Map<Setting, Value> values;

    Settings(Map<Setting, Value> values) {
        this.values = new EnumMap<>(values);
        if (millis(Setting.SUSPECT) <= millis(Setting.HEARTBEAT)
                || millis(Setting.LEASE) <= millis(Setting.SUSPECT)) {
            throw CliFailure.usage(
                    "heartbeat, suspect, lease: expected each longer than the one before, found %s, %s, %s"
                            .formatted(
                                    text(Setting.HEARTBEAT),
                                    text(Setting.SUSPECT),
                                    text(Setting.LEASE)));
        }
    }

    /// A value and who set it.
    ///
    /// @param origin such as `flag --http`, `STOKER_HTTP`, `./stoker.yaml:3:7` or `built-in`
    public record Value(String text, String origin) {}

    /// {@return the value and its origin}
    public Value value(Setting setting) {
        Value value = values.get(setting);
        if (value == null) {
            throw new IllegalStateException("no value for " + setting.key());
        }
        return value;
    }

    /// {@return the value as text, empty when it is not set and follows from something else}
    public String text(Setting setting) {
        return value(setting).text();
    }

    /// {@return whether it is `true`}
    public boolean truth(Setting setting) {
        return text(setting).equals("true");
    }

    /// {@return a span in milliseconds}
    public long millis(Setting setting) {
        return Spans.millis(text(setting));
    }

    /// {@return an address}
    public Address address(Setting setting) {
        List<Address> all = addresses(setting);
        if (all.size() > 1) {
            throw CliFailure.usage(
                    "%s (%s): expected one address here, found %s"
                            .formatted(setting.key(), value(setting).origin(), text(setting)));
        }
        return all.getFirst();
    }

    /// {@return one address or several}
    public List<Address> addresses(Setting setting) {
        return Address.parseAll(text(setting));
    }

    /// {@return virtual GPU slots, when somebody said how many}
    public OptionalInt gpus() {
        String text = text(Setting.GPUS);
        return text.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(text));
    }

    /// {@return Mbit/s that workers may ask for on this node, 0 for none}
    public int nodeBandwidthMbps() {
        return (int) Quantities.networkMbps(text(Setting.NODE_BANDWIDTH)).orElse(0);
    }

    /// {@return MiB of scratch space that workers may ask for on this node, 0 for none}
    public long nodeScratchMib() {
        return Quantities.memoryMib(text(Setting.NODE_SCRATCH)).orElse(0);
    }

    /// {@return bytes of this node's disk that checkpoints may take, 0 when nobody said}
    public long nodeCheckpointsBytes() {
        return Quantities.memoryMib(text(Setting.NODE_CHECKPOINTS)).orElse(0) << 20;
    }

    /// {@return where jobs leave outputs on this node, and what is kept of them}
    public OutputSpace nodeOutputs() {
        return new OutputSpace(
                text(Setting.NODE_OUTPUTS),
                millis(Setting.NODE_OUTPUT_KEEP),
                Quantities.memoryMib(text(Setting.NODE_OUTPUT_LIMIT)).orElse(0) << 20);
    }

    /// {@return what this node keeps of what its workers print}
    public LogSpace nodeLogs() {
        return new LogSpace(
                Math.max(
                        LogSpace.LEAST_BYTES,
                        Quantities.memoryMib(text(Setting.NODE_LOG_LIMIT)).orElse(0) << 20),
                millis(Setting.NODE_LOG_KEEP),
                Quantities.memoryMib(text(Setting.NODE_LOGS)).orElse(0) << 20);
    }

    /// {@return how far workers on this node are confined}
    public Confinement confinement() {
        String processes = text(Setting.NODE_PROCESSES);
        return new Confinement(
                processes.isEmpty() ? 0 : Integer.parseInt(processes),
                truth(Setting.NEW_PRIVILEGES),
                text(Setting.NODE_IMAGES),
                text(Setting.JOB_USER),
                truth(Setting.PRIVATE_TMP),
                Quantities.memoryMib(text(Setting.NODE_DISK_RATE)).orElse(0));
    }

    /// {@return what keeps workers on one GPU of this node apart}
    public Isolation gpuSharing() {
        return Isolation.of(text(Setting.GPU_SHARING)).orElse(Isolation.NONE);
    }

    /// {@return the issuer whose users are let in, when there is one}
    public Optional<IssuerConfig> issuer() {
        if (text(Setting.OIDC_ISSUER).isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new IssuerConfig(
                            URI.create(text(Setting.OIDC_ISSUER)),
                            text(Setting.OIDC_AUDIENCE),
                            text(Setting.OIDC_USER_CLAIM),
                            text(Setting.OIDC_GROUPS_CLAIM),
                            IssuerConfig.grants(text(Setting.OIDC_GRANTS))));
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /// {@return requests that one user may make in a second, on average}
    public int requestRate() {
        return Integer.parseInt(text(Setting.REQUEST_RATE));
    }

    /// {@return the address of a reverse proxy before the API, without a final slash}
    public Optional<URI> publicUrl() {
        return Optional.of(text(Setting.PUBLIC_URL).replaceAll("/$", ""))
                .filter(url -> !url.isEmpty())
                .map(URI::create);
    }

    /// {@return where the process keeps its files}
    public Path dataDirectory() {
        return Path.of(text(Setting.DATA_DIR));
    }

    /// {@return the node's name, when somebody chose one}
    public Optional<String> nodeName() {
        return Optional.of(text(Setting.NODE_NAME)).filter(name -> !name.isEmpty());
    }

    /// {@return the same settings with one changed}
    public Settings with(Setting setting, String text, String origin) {
        Map<Setting, Value> changed = new EnumMap<>(values);
        changed.put(setting, new Value(text, origin));
        return new Settings(changed);
    }

    /// {@return whether nobody set it}
    public boolean builtIn(Setting setting) {
        return value(setting).origin().equals(SettingsLoader.BUILT_IN);
    }
}
