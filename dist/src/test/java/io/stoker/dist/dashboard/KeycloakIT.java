package io.stoker.dist.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/// Signing in under TLS at a Keycloak with `tests/system/oidc/realm.json`: its tokens last 5 s, and
/// a refresh token works once.
@EnabledIfEnvironmentVariable(
        named = "STOKER_TEST_ISSUER",
        matches = ".+",
        disabledReason = "needs Keycloak: ./verify --system oidc")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeycloakIT {
    private final String issuer = System.getenv("STOKER_TEST_ISSUER");
    private Chromium chromium;
    private ClusterProcess cluster;
    private Path data;

    @TempDir Path home;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        chromium = Chromium.start();
        data = folder.resolve("data");
        Settings settings =
                SignInBrowserIT.settings(folder)
                        .with(Setting.TLS, "on", "test")
                        .with(Setting.GPUS, "1", "test")
                        .with(Setting.OIDC_ISSUER, issuer, "test")
                        .with(Setting.OIDC_GRANTS, "vision=submitter", "test");
        cluster = ClusterProcess.start(new ClusterPlan(settings, data, true, Optional.empty()));
    }

    @AfterAll
    void stop() {
        chromium.close();
        cluster.close();
    }

    private Page page(String url) {
        Page page =
                chromium.browser().newPage(new Browser.NewPageOptions().setIgnoreHTTPSErrors(true));
        page.setDefaultTimeout(120_000);
        page.navigate(url);
        return page;
    }

    private static void signIn(Page page, String user) {
        page.fill("#username", user);
        page.fill("#password", "test");
        page.click("#kc-login");
    }

    private Shell.Ran login(Shell shell, String user, String button) {
        Shell.Running login =
                shell.start(
                        "login",
                        cluster.url(),
                        "--name",
                        "lab",
                        "--ca",
                        data.resolve("ca/ca.pem").toString());
        // Keycloak can use up a code and fail if a poll arrives during the approval. The command
        // then shows another.
        var prompt = Pattern.compile("Open (\\S+) and confirm");
        for (int shown = 0; ; shown++) {
            int confirmed = shown;
            Supplier<Optional<String>> url =
                    () ->
                            prompt.matcher(login.err().toString())
                                    .results()
                                    .skip(confirmed)
                                    .map(one -> one.group(1))
                                    .findFirst();
            TestWaits.await().until(() -> login.end().isDone() || url.get().isPresent());
            if (login.end().isDone()) {
                return login.end().join();
            }
            try (Page page = page(url.get().orElseThrow())) {
                signIn(page, user);
                page.click("[name=" + button + "]");
                page.waitForURL(address -> address.contains("/device/status"));
            }
        }
    }

    @Test
    void aLoginIsRenewedForCommandsAndPythonAndKeepsItsConnections() throws Exception {
        Shell ada = new Shell(home);
        assertThat(login(ada, "ada", "accept").out()).contains("Signed in as ada (submitter)");
        Path file = home.resolve("home/.config/stoker/clusters/lab.token");
        String first = Files.readString(file).strip();
        assertThat(ada.run("submit", "--", "sleep", "600").code()).isZero();
        TestWaits.await().until(() -> ada.run("job", "1").out().contains("RUNNING"));
        Shell.Running open = ada.start("exec", "1", "--", "sh", "-c", "sleep 45; echo still here");

        assertThat(open.end().join().out()).contains("still here");
        Shell stale =
                new Shell(home)
                        .set("STOKER_SERVER", cluster.url())
                        .set("STOKER_TOKEN", first)
                        .set("STOKER_CA", data.resolve("ca/ca.pem").toString());
        assertThat(stale.run("jobs").err()).contains("expired");
        assertThat(Stream.generate(() -> ada.start("job", "1")).limit(4).toList())
                .allSatisfy(one -> assertThat(one.end().join().out()).contains("RUNNING"));

        Files.writeString(file, first);
        var python =
                new ProcessBuilder(
                                "python3", "-c", "import stoker; stoker.Client().job(1).cancel()")
                        .inheritIO();
        python.environment().put("HOME", home.resolve("home").toString());
        python.environment().put("PYTHONPATH", "../python");
        assertThat(python.start().waitFor()).isZero();
        Files.writeString(file, first);
        assertThat(ada.run("token", "show").out())
                .startsWith("stoker_login_")
                .doesNotContain(first);

        Files.writeString(file, first);
        Files.writeString(file.resolveSibling("lab.token.refresh"), "revoked");
        assertThat(ada.run("jobs").err()).contains("has ended at the issuer", "stoker login");
    }

    @Test
    void aRefusedLoginSaysWhyAndStoresNothing() {
        assertThat(login(new Shell(home), "ada", "cancel").err()).contains("denied");
        assertThat(login(new Shell(home), "bob", "accept").err()).contains("bob is in no group");
        assertThat(login(new Shell(home), "no-offline", "accept").err())
                .contains("Offline tokens not allowed", "oidc.scopes");
        assertThat(home.resolve("home/.config/stoker/clusters.yaml")).doesNotExist();
    }

    @Test
    void theDashboardRedirectsToTheIssuerAndBack() {
        try (Page page = page(cluster.url() + "/ui/#/queues")) {
            page.click("[data-issuer]");
            signIn(page, "ada");
            page.waitForSelector("queues-screen tbody tr");
            assertThat(page.url()).isEqualTo(cluster.url() + "/ui/#/queues");
            assertThat(page.innerText("body")).contains("ada");
            assertThat(
                            page.context().cookies(cluster.url()).stream()
                                    .filter(one -> one.name.startsWith("stoker-session"))
                                    .findFirst()
                                    .orElseThrow()
                                    .expires)
                    .as("outlasts the issuer's token")
                    .isGreaterThan(System.currentTimeMillis() / 1_000.0 + 11 * 3_600);
        }
        try (Page forged = page(cluster.url() + "/ui/?state=a&code=b")) {
            assertThat(forged.innerText(".problem")).contains("did not begin in this tab");
        }
    }
}
