package io.stoker.dist.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Address;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.dist.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Nobody lets other machines in unguarded by mistake.
class PortGuardTest {

    /// Kept for documentation (RFC 5737): no machine has it, so nothing could be opened there.
    private static final String ELSEWHERE = "192.0.2.77:8000";

    @TempDir private Path folder;

    private Shell.Ran up(String... more) {
        List<String> words = new java.util.ArrayList<>(List.of("controller", "--data-dir", "data"));
        words.addAll(List.of(more));
        return new Shell(folder).run(words.toArray(String[]::new));
    }

    @Test
    void refusesOtherMachinesWithoutTls() {
        for (String port : List.of("--http", "--agents", "--raft")) {
            Shell.Ran ran = up(port, ELSEWHERE, "--tls", "off");
            assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
            assertThat(ran.err())
                    .contains(port.substring(2) + " (flag " + port + ")")
                    .contains("tls: off (flag --tls)")
                    .contains("Leave tls out");
        }
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void refusesOtherMachinesWithoutTokens() {
        Shell.Ran ran = up("--http", ELSEWHERE, "--insecure-loopback");
        assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ran.err()).contains("insecureLoopback (flag --insecure-loopback)");
    }

    @ParameterizedTest
    @CsvSource({
        "--public-url https://a.example --insecure-loopback, any client of the proxy",
        "--public-url https://a.example/stoker, expected a URL without a path",
        "--advertise 192.0.2.77, every port listens on loopback only",
        "--advertise a.example:8000, without a port",
        "--certificate-names a/b, expected a host name",
        "--policy-order fifo --policy-preemption priority, has no priorities"
    })
    void refusesSettingsThatCannotWork(String flags, String message) {
        Shell.Ran ran = up(flags.split(" "));
        assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ran.err()).contains(message);
    }

    @Test
    void advertisesOnlyPortsThatOtherMachinesReach() throws IOException {
        Settings settings =
                SettingsLoader.builtIn(session())
                        .with(Setting.ADVERTISE, "192.0.2.77", "test")
                        .with(Setting.CERTIFICATE_NAMES, "a.example, b.example", "test");
        Address everywhere = new Address("0.0.0.0", 8002);
        Address loopback = new Address("127.0.0.1", 8000);

        assertThat(PortGuard.advertised(settings, everywhere)).hasToString("192.0.2.77:8002");
        assertThat(PortGuard.advertised(settings, loopback)).isEqualTo(loopback);
        assertThat(PortGuard.bindable(settings, everywhere).host()).isNotEqualTo("192.0.2.77");
        assertThat(PortGuard.hosts(settings)).contains("192.0.2.77", "a.example", "b.example");
    }

    private Session session() {
        return new Session(
                System.in,
                System.out,
                System.err,
                Terminal.detect(Map.of(), Map.of()),
                Map.of(),
                Map.of(),
                folder);
    }

    @Test
    void agentDoesNotSpeakPlainlyToAnotherMachine() {
        Shell.Ran ran = new Shell(folder).run("agent", "--agents", ELSEWHERE, "--data-dir", "data");
        assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ran.err()).contains("has not joined").contains("stoker certs join");
    }
}
