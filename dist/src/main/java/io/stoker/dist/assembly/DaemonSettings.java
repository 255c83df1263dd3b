package io.stoker.dist.assembly;

import io.stoker.agent.HostSetup;
import io.stoker.agent.container.Engine;
import io.stoker.agent.logs.LogSpace;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.agent.workdir.OutputSpace;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.core.CliFailure;
import io.stoker.model.access.JobAccounts;
import io.stoker.server.access.IssuerConfig;
import io.stoker.server.history.HistoryConfig;
import io.stoker.server.result.store.ObjectStore;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.text.TextInput;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Settings in the types of the agent and the server, which the module `cli` does not know.
public final class DaemonSettings {
    private DaemonSettings() {}

    /// {@return where jobs leave outputs on this node, and what is kept of them}
    static OutputSpace nodeOutputs(Settings settings) {
        return new OutputSpace(
                settings.text(Setting.NODE_OUTPUTS),
                settings.text(Setting.NODE_OUTPUT_KEEP).isEmpty()
                        ? OutputSpace.FOR_EVER
                        : settings.millis(Setting.NODE_OUTPUT_KEEP),
                Quantities.memoryMib(settings.text(Setting.NODE_OUTPUT_LIMIT)).orElse(0) << 20,
                settings.millis(Setting.NODE_OUTPUT_KEEP_MAX));
    }

    /// {@return what this node keeps of what its workers print}
    static LogSpace nodeLogs(Settings settings) {
        return new LogSpace(
                Math.max(
                        LogSpace.LEAST_BYTES,
                        Quantities.memoryMib(settings.text(Setting.NODE_LOG_LIMIT)).orElse(0)
                                << 20),
                settings.millis(Setting.NODE_LOG_KEEP),
                Quantities.memoryMib(settings.text(Setting.NODE_LOGS)).orElse(0) << 20);
    }

    /// {@return how far workers on this node are confined}
    static Confinement confinement(Settings settings) {
        String processes = settings.text(Setting.NODE_PROCESSES);
        return new Confinement(
                processes.isEmpty() ? 0 : Integer.parseInt(processes),
                settings.truth(Setting.NEW_PRIVILEGES),
                settings.text(Setting.NODE_IMAGES),
                settings.text(Setting.JOB_USER),
                settings.truth(Setting.PRIVATE_TMP),
                Quantities.memoryMib(settings.text(Setting.NODE_DISK_RATE)).orElse(0),
                Stream.of(settings.text(Setting.SYSTEM_USERS).split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList());
    }

    /// {@return a warning when an agent started by this user would run jobs as root}
    public static Optional<String> rootWarning(Settings settings) {
        Confinement confinement = confinement(settings);
        if (!Engine.root()) {
            return Optional.empty();
        }
        if (List.of(JobAccounts.SHARED, "root", "0").contains(confinement.user())) {
            return Optional.of(
                    "every submitter's jobs run as root on this node; leave out --job-user");
        }
        if (confinement.user().isEmpty() && settings.truth(Setting.INSECURE_LOOPBACK)) {
            return Optional.of(
                    "every local user can run jobs as root on this node; leave out --insecure-loopback");
        }
        return confinement.systemUsers().contains("root")
                ? Optional.of(
                        "jobs submitted under the name root run as root on this node; remove root from --system-users")
                : Optional.empty();
    }

    static HostSetup host(Settings settings) {
        try {
            return HostSetup.parse(
                            settings.text(Setting.IMAGE_REGISTRIES),
                            settings.millis(Setting.IMAGE_PULL_TIMEOUT),
                            settings.text(Setting.PIN_CORES),
                            settings.text(Setting.NODE_ENV))
                    .withMounts(settings.text(Setting.NODE_MOUNTS))
                    .withMpi(
                            settings.text(Setting.MPI_DEFAULT), settings.text(Setting.PMIX_LIBRARY))
                    .withImageLimits(
                            settings.millis(Setting.NODE_IMAGE_KEEP),
                            Quantities.memoryMib(settings.text(Setting.NODE_IMAGE_CACHE))
                                    .orElse(0));
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /// {@return the issuer whose users are let in, when there is one}
    static Optional<IssuerConfig> issuer(Settings settings) {
        if (settings.text(Setting.OIDC_ISSUER).isEmpty()) {
            return Optional.empty();
        }
        try {
            List<IssuerConfig.Grant> grants =
                    IssuerConfig.grants(settings.text(Setting.OIDC_GRANTS));
            return Optional.of(
                    new IssuerConfig(
                            URI.create(settings.text(Setting.OIDC_ISSUER)),
                            settings.text(Setting.OIDC_AUDIENCE),
                            settings.text(Setting.OIDC_USER_CLAIM),
                            settings.text(Setting.OIDC_GROUPS_CLAIM),
                            grants,
                            settings.text(
                                    settings.text(Setting.OIDC_CLIENT_ID).isEmpty()
                                            ? Setting.OIDC_AUDIENCE
                                            : Setting.OIDC_CLIENT_ID),
                            settings.text(Setting.OIDC_SCOPES),
                            clientSecret(settings.text(Setting.OIDC_CLIENT_SECRET_FILE)),
                            IssuerConfig.domain(settings.text(Setting.OIDC_DOMAIN), grants)));
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    private static String clientSecret(String file) {
        if (file.isEmpty()) {
            return "";
        }
        String found;
        try {
            String secret = TextInput.read(Path.of(file), 4_096).strip();
            if (secret.matches("[ -~]{1,1024}") && !secret.startsWith("{\"")) {
                return secret;
            }
            found = "other content in " + file;
        } catch (IOException unreadable) {
            found = unreadable.toString();
        }
        throw CliFailure.usage(
                "oidc.clientSecretFile: expected a file with only the secret, in at most 1024 ASCII characters, found "
                        + found);
    }

    /// {@return the open store, which the caller closes}
    static Optional<ObjectStore> resultStore(Settings settings) {
        try {
            return Optional.of(settings.text(Setting.RESULT_STORE))
                    .filter(store -> !store.isEmpty())
                    .map(store -> ObjectStore.open(store, System.getenv()));
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /// {@return where a controller keeps its history; empty when that is off}
    static Optional<HistoryConfig> history(Settings settings, Path data) {
        String url = settings.text(Setting.HISTORY);
        return url.equals("off")
                ? Optional.empty()
                : Optional.of(
                        HistoryConfig.of(
                                        url,
                                        data,
                                        Quantities.durationMillis(
                                                        settings.text(Setting.HISTORY_RETENTION))
                                                .orElseThrow())
                                .withMaxBytes(
                                        Quantities.memoryMib(
                                                        settings.text(Setting.HISTORY_MAX_SIZE))
                                                .stream()
                                                .filter(mib -> mib > 0)
                                                .map(mib -> mib << 20)
                                                .findFirst()
                                                .orElse(Long.MAX_VALUE)));
    }
}
