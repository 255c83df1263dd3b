package io.stoker.dist.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ReducedMotion;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The dashboard of a cluster with TLS, tokens and a real node, used by ordinary users.
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class TeamBrowserIT {
    private static final String PROGRAM =
            """
            echo "<b>Attempt[$STOKER_ATTEMPT]</b> $GREETING"; test $STOKER_ATTEMPT$TOKEN = 1hf-value || exit 1
            stoker-notify progress --step 7 --loss 0.25
            cd $STOKER_OUTPUT_DIR; mkdir -p plots; echo '<h1>loss' > 'plots/a #1.html'
            seq 20000; sleep 300
            """;

    private final List<String> errors = new ArrayList<>();
    private Chromium chromium;
    private ClusterProcess cluster;
    private Page admin;
    private Page ada;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        chromium = Chromium.start();
        Settings settings =
                SignInBrowserIT.settings(folder)
                        .with(Setting.TLS, "on", "test")
                        .with(Setting.GATEWAY, FreePorts.nextAddress(), "test")
                        .with(Setting.GPUS, "4", "test");
        cluster =
                ClusterProcess.start(
                        new ClusterPlan(settings, folder.resolve("data"), true, Optional.empty()));
        admin = signIn(Files.readString(cluster.token().orElseThrow()).strip());
        call(
                admin,
                "PUT",
                "queues/vision",
                "{quotaGpuMilli: 1000, budgetGpuSeconds: 360000, budgetWindowSeconds: 86400, admission: {members: ['ada'], maxPriority: 'normal', maxTimeSeconds: 7200}}");
        call(admin, "PUT", "queues/nlp", "{quotaGpuMilli: 3000, admission: {members: ['ben']}}");
        ada = user("ada");
    }

    @AfterEach
    void noScriptFailedAndPagesWereAccessible() {
        List<String> found = List.copyOf(errors);
        errors.clear();
        assertThat(found).isEmpty();
    }

    @AfterAll
    void stop() {
        if (chromium != null) {
            chromium.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private Page signIn(String token) {
        Page page =
                chromium.browser()
                        .newPage(
                                new Browser.NewPageOptions()
                                        .setViewportSize(1366, 900)
                                        .setIgnoreHTTPSErrors(true)
                                        .setReducedMotion(ReducedMotion.REDUCE));
        page.setDefaultTimeout(60_000);
        page.onPageError(errors::add);
        page.navigate(cluster.url() + "/#/users");
        assertThat(page.url()).startsWith("https:");
        assertThat(page.locator("sign-in input").boundingBox().width).isGreaterThan(300);
        errors.addAll(Accessibility.faults(page));
        page.fill("sign-in input", token);
        page.click("sign-in button");
        page.waitForSelector("top-bar [data-state=live]");
        return page;
    }

    private Page user(String name) {
        return signIn(
                String.valueOf(
                        call(admin, "POST", "tokens", "{user: '" + name + "'}").get("secret")));
    }

    static Map<?, ?> call(Page page, String method, String path, String body) {
        return (Map<?, ?>)
                page.evaluate(
                        "import('/ui/core/api.js').then((api) => api.call('%s', '/api/v1/%s', %s))"
                                .formatted(method, path, body));
    }

    private void inspect(String name) {
        Chromium.screenshot(ada, name);
        errors.addAll(Accessibility.faults(ada));
    }

    private static void unfold(Page page, String title) {
        page.locator("details:has(h2:text-is('%s'))".formatted(title))
                .evaluate("fold => fold.open = true");
    }

    private Object submit(String job) {
        return ((Map<?, ?>) call(ada, "POST", "jobs", job).get("metadata")).get("id");
    }

    private void show(Page page, String screen) {
        page.navigate(cluster.url() + "/#/" + screen);
    }

    @Test
    void aUserRunsAJobAndOnlyTheyReadItsLogAndOutputs() {
        String job = submitFromTheForm();
        try {
            readsTheLog();
            ada.click("job-outputs button:text-is('plots/')");
            Download file = ada.waitForDownload(() -> ada.click("job-outputs td a"));
            assertThat(file.suggestedFilename()).isEqualTo("a #1.html");
            assertThat(file.path()).hasContent("<h1>loss");
            unfold(ada, "GPU, CPU and memory");
            ada.waitForFunction(
                    "() => document.querySelector('job-use [data-value=memoryMib]')?.textContent > 0");

            show(ada, "queues");
            ada.waitForSelector("[data-queue=vision]");
            assertThat(ada.locator("tr:has([data-queue=vision]) .state").allTextContents())
                    .as("quota, in use, borrowed")
                    .containsExactly("1", "3", "2");
            assertThat(ada.innerText("main")).contains("of 100 GPU-hours", "ada\tnormal\t2h 00m");
            beginsAtTheOwnWork();
            show(ada, "compare?jobs=" + job);
            assertThat(ada.innerText("compare-screen tr:has-text('0.25')")).contains("7");
            ada.waitForSelector("compare-screen canvas");
            inspect("compare");
            opensAShell(job);
            anotherUserIsRefusedAndThenDisabled(job);
        } finally {
            call(admin, "POST", "jobs/" + job + "/cancel", "{}");
            show(ada, "job/" + job);
            ada.waitForSelector(".screen-head :text('cancelled')");
        }
    }

    private void beginsAtTheOwnWork() {
        ada.navigate(cluster.url() + "/ui/");
        assertThat(ada.innerText("[data-active]:has(tbody tr)")).contains("running");
        ada.waitForSelector("[data-quota]:not(:has-text('nlp')):has-text('of 100 GPU-hours')");
        assertThat(ada.innerText("side-nav nav")).contains("My work").doesNotContain("Faults");
        call(ada, "POST", "jobs", "{name: 'prepare', run: 'true', gpus: 0, cpus: 0.1}");
        ada.waitForSelector("[data-ended] tr:has-text('prepare')");
        inspect("my-work");
        ada.click("side-nav button");
        ada.waitForSelector("side-nav :text('Faults')");
    }

    private void opensAShell(String job) {
        show(ada, "job/" + job);
        String input =
                ada.waitForResponse("**/console", () -> ada.click("text=Open a shell"))
                        .headerValue("location");
        for (String line : List.of("printf '\\033[1m<b>job=%s\\n' $STOKER_JOB_ID", "sleep 600")) {
            ada.fill("job-console [name=line]", line);
            ada.keyboard().press("Enter");
        }
        ada.waitForSelector("job-console pre:has-text('<b>job=" + job + "'):has-text('sleep 600')");
        inspect("shell");
        assertThatThrownBy(() -> call(admin, "POST", input.replace("/api/v1/", ""), "{text: 'id'}"))
                .hasMessageContaining("an open console of this sign-in");
        ada.click("job-console :text('Close')");
        ada.waitForSelector("text=Open a shell");
        TestWaits.await()
                .untilAsserted(() ->
                        assertThatThrownBy(() ->
                                        call(
                                                ada,
                                                "POST",
                                                input.replace("/api/v1/", ""),
                                                "{text: ''}"))
                                .hasMessageContaining("start another"));
    }

    private String submitFromTheForm() {
        call(ada, "PUT", "secrets/hf", "{value: 'hf-value'}");
        show(ada, "submit");
        ada.waitForSelector("[data-secrets]:has-text('secrets: hf.')");
        ada.fill("[name=secrets]", "TOKEN=hf");
        ada.waitForSelector("[data-start]");
        assertThat(ada.locator("[name=queue] option").allTextContents())
                .containsExactly("mine (vision)", "default", "vision");
        assertThat(ada.textContent("[name=priority]")).contains("normal").doesNotContain("high");
        Map.of(
                        "run",
                        PROGRAM,
                        "gpus",
                        "3",
                        "cpus",
                        "0.5",
                        "memory",
                        "256MiB",
                        "env",
                        "GREETING=a=b\nSTOKER_GIT_COMMIT=4f0c2a9e")
                .forEach((name, value) -> ada.fill("[name=" + name + "]", value));
        ada.click("submit-screen button.primary");
        assertThat(ada.innerText("[data-lead]")).contains("vision", "3 GPUs", "2h 00m");
        assertThat(ada.textContent("job-screen .facts"))
                .contains("3 GPU, 0.5 CPU, 256 MiB", "4f0c2a9e");
        return ada.innerText("h1 .mono");
    }

    private void readsTheLog() {
        ada.waitForSelector(".log:has-text('20000')");
        assertThat(ada.textContent(".log")).doesNotContain("Attempt");
        assertThat(ada.waitForDownload(() -> ada.click("log-view a")).path())
                .content()
                .startsWith("<b>Attempt[1]")
                .endsWith("20000\n");
        ada.fill("log-view [type=search]", "attempt[");
        ada.keyboard().press("Enter");
        ada.waitForSelector(".log mark");
        assertThat(ada.textContent(".log")).isEqualTo("<b>Attempt[1]</b> a=b\n");
        ada.selectOption("[aria-label=Attempt]", "1");
        ada.waitForSelector(".log:has-text('Attempt[0]')");
    }

    private void anotherUserIsRefusedAndThenDisabled(String job) {
        try (Page ben = user("ben")) {
            show(ben, "job/" + job);
            ben.waitForSelector("text=Only ada and operators");
            assertThat(ben.locator("job-outputs, job-screen button:not(job-curves *)").count())
                    .isZero();
            assertThatThrownBy(() -> call(ben, "POST", "jobs/" + job + "/console", "{}"))
                    .hasMessageContaining("ada");
            for (String path : List.of("logs/download", "outputs/list", "outputs/download")) {
                assertThat(
                                ben.evaluate(
                                        "async (url) => (await fetch(url, {headers:"
                                                + " {'X-Stoker-Csrf': localStorage.getItem('stoker-csrf')}})).status",
                                        "/api/v1/jobs/" + job + "/" + path))
                        .as(path)
                        .isEqualTo(403);
            }
            show(admin, "users");
            admin.fill("users-screen [type=search]", "ben");
            admin.click("[data-users] tr:only-child:has-text('ben') button");
            admin.click("dialog [data-yes]");
            ben.waitForSelector("sign-in form");
            admin.click("button:text-is('Enable')");
            admin.waitForSelector("button:text-is('Disable')");
        }
    }

    @Test
    void aUserChangesAWaitingJobButCannotRaiseItsTimeLimit() {
        call(ada, "POST", "jobs", "{name: 'later', run: 'true', held: true, time: {limit: '1h'}}");
        show(ada, "jobs?q=later&since=1h");
        assertThat(ada.innerText("tr.reason")).contains("held");
        assertThat(ada.innerText("tr[data-job] time")).matches("\\w+ \\d+.* \\d\\d:\\d\\d");
        ada.click("a:text-is('later')");
        ada.fill("[name=time]", "90m");
        ada.click("job-update button");
        ada.waitForSelector(".field-error:has-text('raise a time limit')");

        ada.fill("[name=time]", "30m");
        ada.selectOption("[name=priority]", "low");
        ada.selectOption("[name=queue]", "default");
        ada.click("job-update button");
        assertThat(ada.innerText("[data-lead]:has-text('30m 00s')")).contains("default");
        assertThat(ada.textContent(".facts")).contains("low");
    }

    @Test
    void aUserDownloadsSharesAndDeletesANamedResult() {
        submit("{name: 'fit', run: 'echo good > $STOKER_OUTPUT_DIR/weights', result: 'model'}");
        show(ada, "results");
        ada.waitForSelector("results-screen td:has-text('ready')");
        ada.click("results-screen a.name");
        assertThat(
                        ada.waitForDownload(() -> ada.click("results-screen a[download]"))
                                .suggestedFilename())
                .isEqualTo("model-1.zip");

        ada.fill("results-screen [name=with]", "ben");
        ada.click("results-screen button:text-is('Share')");
        ada.waitForSelector("results-screen button:has-text('Unshare ben')");
        inspect("results");

        ada.locator("results-screen button:text-is('Delete')").first().click();
        ada.click("dialog button:text-is('Delete')");
        ada.waitForSelector("results-screen :text('No named results')");
    }

    @Test
    void aUserIsOfferedNeitherSimulationNorAdministration() {
        show(admin, "reservations");
        Map.of("name", "talk", "start", "2099-01-01T10:00", "gpus", "4", "users", "ada, ben")
                .forEach((name, value) -> admin.fill("[name=" + name + "]", value));
        admin.click("button:text-is('Reserve')");
        admin.waitForSelector("tr:has-text('Jan 1, 2099 12:00') button");
        call(admin, "POST", "jobs", "{name: 'backup', run: 'true', schedule: '@yearly'}");
        for (String screen : List.of("nodes", "queues", "reservations", "schedules")) {
            show(ada, screen);
            ada.waitForSelector(screen + "-screen tbody tr");
            assertThat(ada.locator("main form, .row-actions button").count()).as(screen).isZero();
            assertThat(ada.textContent("body"))
                    .as(screen)
                    .doesNotContainPattern("(?i)simulat|real");
        }
        show(admin, "faults");
        assertThat(admin.textContent("faults-screen:has(h1)")).doesNotContainIgnoringCase("inject");
    }

    @Test
    void aSweepShowsItsResultsToItsUserAndRunsFailedTasksAgain(@TempDir Path shared)
            throws IOException {
        Path fixed = shared.resolve("fixed");
        Object sweep =
                submit(
                        """
                        {name: 'sweep', cpus: 0.1, retries: 0, matrix: {LR: ['0.125', '0.375'], TAG: ['<b>x']},
                         run: 'stoker-notify scalar accuracy ${LR}9 --step 7; test $LR = 0.125 -o -e %s'}
                        """
                                .formatted(fixed));
        show(ada, "job/" + sweep);
        String failed = "job-tasks tr:has-text('failed'):has-text('0.3759')";
        ada.waitForSelector(failed);
        assertThat(ada.locator(failed + " td").allTextContents()).contains("1", "0.375", "<b>x");
        assertThat(ada.locator("job-tasks th").allTextContents())
                .contains("LR", "TAG", "accuracy ↓");
        inspect("sweep");
        try (Page eve = user("eve")) {
            show(eve, "job/" + sweep);
            assertThat(eve.innerText("job-tasks:has(td)"))
                    .contains("failed", "only to ada")
                    .doesNotContain("0.375", "LR", "accuracy");
            show(eve, "job/" + sweep + "_1");
            assertThat(eve.innerText("[data-lead]:has-text('Task of')")).doesNotContain("0.375");
        }

        Files.createFile(fixed);
        ada.click("text=Run failed tasks again");
        ada.waitForSelector(".screen-head :text('completed')");
        assertThat(ada.locator(".screen-head button").count()).isZero();
    }

    @Test
    void anEndedJobOffersItsOwnFilesAndRunsAgain() {
        show(ada, "job/" + submit("{cpus: 0.1, run: 'mkdir runs; echo weights > runs/model.pt'}"));
        ada.waitForSelector("button:text-is('Run again')");
        ada.click("job-outputs button:text-is('runs/')");
        assertThat(ada.waitForDownload(() -> ada.click("job-outputs td a")).path())
                .hasContent("weights");
        inspect("ended");

        String first = ada.url();
        ada.click("button:text-is('Run again')");
        ada.waitForURL(url -> !url.equals(first));
        ada.waitForSelector("job-outputs button:text-is('runs/')");
        ada.navigate(first);
        ada.waitForSelector("h1 .mono:text-is('%s')".formatted(first.replaceAll(".*/", "")));
        assertThat(ada.innerText("[data-lead]")).doesNotContain("Attempt");
    }

    @Test
    void aServiceShowsItsUrlAndItsReplicaCannotRunAgain() {
        call(
                ada,
                "POST",
                "jobs",
                "{kind: 'Service', name: 'chat', priority: 'normal', cpus: 0.1, run: 'sleep 300'}");
        show(ada, "services");
        assertThat(ada.innerText("services-screen dd:has-text('https://')")).endsWith("/s/chat/");
        inspect("service");

        ada.click("services-screen a[href^='#/job/']");
        call(ada, "DELETE", "services/chat", "undefined");
        ada.waitForSelector(".screen-head :text('cancelled')");
        assertThat(ada.locator(".screen-head button").count()).isZero();
    }

    /// The node's GPUs are virtual and have no sensors, so the test supplies the samples.
    @Test
    void aJobChartsItsMeasuredGpus() {
        String samples =
                """
                {"items": [
                  {"at": "2026-01-01T10:00:00Z", "cores": 1, "memoryMib": 90, "gpuUtilizationRatio": 0.25, "gpuMemoryMib": 512},
                  {"at": "2026-01-01T10:05:00Z", "cores": 2, "memoryMib": 99, "gpuUtilizationRatio": 0.75, "gpuMemoryMib": 2048}]}
                """;
        Object job = submit("{cpus: 0.1, run: 'true'}");
        ada.route(
                "**/jobs/%s/resource-use".formatted(job),
                route ->
                        route.fulfill(
                                new Route.FulfillOptions()
                                        .setContentType("application/json")
                                        .setBody(samples)));
        show(ada, "job/" + job);
        ada.waitForSelector("h1:has-text('%s')".formatted(job));
        unfold(ada, "GPU, CPU and memory");

        assertThat(ada.innerText("[data-value=gpuUtilizationRatio]:has-text('%')"))
                .isEqualTo("75%");
        ada.waitForSelector("[data-value=gpuMemoryMib]:text-is('2')");
        inspect("gpu");
        ada.unrouteAll();
    }

    @Test
    void theFormShowsTheWarningsOfASubmission() {
        show(ada, "submit?as=yaml");
        ada.fill("[name=file]", "{run: 'true', cpus: 0.1, notify: {to: ada}}");
        ada.click("submit-screen button.primary");

        assertThat(ada.innerText(".toast[data-tone=warn]")).contains("notifyCommand");
    }

    @Test
    void aUserContinuesAFailedWorkflowFromItsPage() {
        call(
                ada,
                "POST",
                "workflows",
                "{name: 'flow', retries: 0, jobs: {prep: {run: 'test $STOKER_ATTEMPT = 1'}, train: {needs: ['prep'], run: 'true'}}}");
        show(ada, "workflows");
        ada.click("workflows-screen tr:has-text('failed') a.job-chip");
        assertThat(ada.textContent("workflows-screen tr:has-text('skipped')"))
                .contains("train", "prep did not complete");
        errors.addAll(Accessibility.faults(ada));
        Chromium.screenshot(ada, "workflow");
        ada.click("workflows-screen button:text-is('Requeue')");
        ada.waitForSelector("workflows-screen td:has-text('2 of 2')");
        ada.click("workflows-screen a:text-is('train')");
        assertThat(ada.textContent("job-screen a[href^='#/workflows/']")).startsWith("w");
    }
}
