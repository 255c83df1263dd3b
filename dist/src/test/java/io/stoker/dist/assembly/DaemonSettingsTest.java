package io.stoker.dist.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DaemonSettingsTest {
    @TempDir private Path folder;

    private String domain(String grants, String domain) {
        var nowhere = new PrintStream(OutputStream.nullOutputStream());
        var session =
                new Session(
                        InputStream.nullInputStream(),
                        nowhere,
                        nowhere,
                        Terminal.NONE,
                        Map.of("HOME", folder.toString()),
                        Map.of(),
                        folder);
        Settings settings =
                SettingsLoader.builtIn(session)
                        .with(Setting.OIDC_ISSUER, "https://login.example.org", "test")
                        .with(Setting.OIDC_GRANTS, grants, "test")
                        .with(Setting.OIDC_DOMAIN, domain, "test");
        return DaemonSettings.issuer(settings).orElseThrow().domain();
    }

    @Test
    void aGrantToEverybodyMustSayWhichDomainItMeans() {
        assertThatThrownBy(() -> domain("ops=operator, *=viewer", ""))
                .hasMessageContainingAll("oidc.domain", "found none", "`any`");
        assertThat(domain("*=viewer", "example.org")).isEqualTo("example.org");
        assertThat(domain("*=viewer", "any")).isEmpty();
        assertThat(domain("ops=operator", "")).isEmpty();
    }
}
