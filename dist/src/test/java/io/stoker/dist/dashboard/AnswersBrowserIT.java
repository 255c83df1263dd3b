package io.stoker.dist.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ReducedMotion;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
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

/// What each screen leads with on a laptop, while a training holds three of four GPUs.
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class AnswersBrowserIT {
    private static final int WIDTH = 1366;
    private static final int HEIGHT = 768;
    private static final String TRAINING =
            """
            {name: 'vit', gpus: 3, cpus: 0.1, time: {limit: '2h'}, run: `printf '10%%\\\\r20%%\\\\rloaded\\\\n'
            for i in $(seq 900); do stoker-notify progress --step $i --of 1000 --loss 0.25; sleep 1; done`}
            """;

    private final List<String> errors = new ArrayList<>();
    private Chromium chromium;
    private ClusterProcess cluster;
    private Page admin;
    private Page ada;
    private Page ben;
    private Object training;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        chromium = Chromium.start();
        Settings settings =
                SignInBrowserIT.settings(folder)
                        .with(Setting.NODE_NAME, "n01", "test")
                        .with(Setting.GPUS, "4", "test");
        cluster =
                ClusterProcess.start(
                        new ClusterPlan(settings, folder.resolve("data"), true, Optional.empty()));
        admin = signIn(Files.readString(cluster.token().orElseThrow()).strip());
        ada = signIn(TeamBrowserIT.call(admin, "POST", "tokens", "{user: 'ada'}").get("secret"));
        ben = signIn(TeamBrowserIT.call(admin, "POST", "tokens", "{user: 'ben'}").get("secret"));
        training = submit(ada, TRAINING);
    }

    @AfterEach
    void noScriptFailedAndPagesWereAccessible() {
        List<String> found = List.copyOf(errors);
        errors.clear();
        assertThat(found).isEmpty();
    }

    @AfterAll
    void stop() {
        if (training != null) {
            TeamBrowserIT.call(admin, "POST", "jobs/" + training + "/cancel", "{}");
            show(admin, "job/" + training);
            admin.waitForSelector(".screen-head :text('cancelled')");
        }
        if (chromium != null) {
            chromium.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private Page signIn(Object token) {
        var options = new Browser.NewPageOptions().setReducedMotion(ReducedMotion.REDUCE);
        Page page = chromium.browser().newPage(options.setViewportSize(WIDTH, HEIGHT));
        page.setDefaultTimeout(60_000);
        page.onPageError(errors::add);
        show(page, "users");
        page.fill("sign-in input", token.toString());
        page.click("sign-in button");
        page.waitForSelector("top-bar [data-state=live]");
        return page;
    }

    private static Object submit(Page page, String job) {
        return ((Map<?, ?>) TeamBrowserIT.call(page, "POST", "jobs", job).get("metadata"))
                .get("id");
    }

    private void show(Page page, String screen) {
        page.navigate(cluster.url() + "/#/" + screen);
    }

    /// Waits for the parts, which must need no scrolling, and checks the screen in both themes.
    private void leadsWith(Page page, String... parts) {
        for (String part : parts) {
            page.waitForSelector(part);
            BoundingBox box = page.locator(part).first().boundingBox();
            assertThat(box.y + box.height).as(part).isLessThanOrEqualTo(HEIGHT);
        }
        errors.addAll(Accessibility.faults(page));
        page.evaluate("stokerTheme.toggle()");
        page.setViewportSize(390, 800);
        errors.addAll(Accessibility.faults(page));
        page.waitForFunction("() => document.documentElement.scrollWidth <= 390");
        page.setViewportSize(WIDTH, HEIGHT);
    }

    @Test
    void myWorkAndGpusSayWhatIsFreeAndWhoHoldsTheRest() {
        show(ada, "home");
        leadsWith(
                ada,
                "home-screen free-gpus b:text-is('1 free')",
                "[data-active] tr:has-text('of 1,000'):has-text('0.25'):has-text('about')");

        ben.click("side-nav a:has-text('GPUs')");
        leadsWith(
                ben,
                "gpus-screen [data-holders]:has-text('ada: 3')",
                ".gpu-grid li:has-text('ada'):has-text('vit'):has-text('left')");
        assertThat(ben.locator(".gpu-grid li b").allTextContents())
                .containsExactlyInAnyOrder("ada", "ada", "ada", "free");
    }

    @Test
    void aRunningJobLeadsWithLossByStepAndItsLog() {
        show(ada, "job/" + training);

        leadsWith(
                ada,
                "[data-lead]:has-text('about')",
                "canvas[aria-label='loss by step']",
                ".log:has-text('loaded')");
        assertThat(ada.textContent(".log")).isEqualTo("loaded\n");
        String scale = "() => document.querySelector('job-curves line-chart').chart?.scales.y.type";
        ada.waitForFunction(scale + " === 'logarithmic'");
        ada.click("text=Log scale");
        ada.waitForFunction(scale + " === 'linear'");

        show(ben, "job/" + training);
        ben.waitForSelector("job-curves canvas");
        assertThat(ben.textContent("main")).doesNotContain("loss", "loaded");
    }

    @Test
    void aFailedJobShowsItsErrorToItsUserAloneAndComesAfterActiveOnes() {
        Object job =
                submit(
                        ada,
                        "{name: 'prep', cpus: 0.1, retries: 0, run: 'echo \"KeyError: <b>label\"; echo bye; exit 1'}");
        String error = "last-error code:text-is('KeyError: <b>label')";
        show(ada, "job/" + job);
        leadsWith(ada, error);
        assertThat(ada.innerText("main")).containsOnlyOnce("exit code 1");

        show(ada, "jobs");
        ada.waitForSelector("jobs-screen " + error);
        assertThat(ada.url()).endsWith("?user=ada");
        assertThat(ada.innerText("tr[data-job]")).contains("vit", "3 GPUs");
        show(admin, "overview");
        leadsWith(admin, "free-gpus b", "[data-failures] " + error);
        assertThat(admin.innerText(".events")).doesNotContain("token");

        show(ben, "job/" + job);
        ben.waitForSelector("[data-failure]");
        assertThat(ben.locator("last-error").count()).isZero();
    }

    @Test
    void aWaitingJobSaysWhichChangeNeedsANewSubmission() {
        show(ada, "job/" + training);
        ada.waitForSelector(".screen-head :text('running')");
        Object job = submit(ben, "{gpus: 2, cpus: 0.1, run: 'true'}");
        show(ben, "job/" + job);

        leadsWith(ben, "[data-remedies]:has-text('gpus: 1')", ".advice p:has-text('changed copy')");
        show(ben, "overview");
        ben.waitForSelector("why-bars li b");
        TeamBrowserIT.call(ben, "POST", "jobs/" + job + "/cancel", "{}");

        Object array = submit(ben, "{array: '0-0', gpus: 1, cpus: 0.1, run: 'sleep 900'}");
        String task = ":text-is('%s_0')".formatted(array);
        ben.waitForSelector("node-card .job-chip" + task);
        show(ben, "nodes");
        ben.waitForSelector("tr[data-node=n01] .job-chip" + task);
        Object blocked = submit(ben, "{gpus: 4, cpus: 0.1, run: 'true'}");
        show(ben, "job/" + blocked);
        ben.waitForSelector("[data-blockers] a" + task);
        TeamBrowserIT.call(ben, "POST", "jobs/" + blocked + "/cancel", "{}");
        TeamBrowserIT.call(ben, "POST", "jobs/" + array + "/cancel", "{}");
        show(ben, "home");
        ben.waitForSelector("free-gpus b:text-is('1 free')");
    }

    @Test
    void aSweepNamesItsBestTaskAndPutsNanLast() {
        Object sweep =
                submit(
                        ben,
                        "{cpus: 0.1, matrix: {L: ['nan', '10', '9']}, run: 'stoker-notify progress --step 5 --loss $L'}");
        show(ben, "job/" + sweep);
        ben.waitForSelector(".screen-head :text('completed')");
        String losses = "job-tasks td[data-label=loss]";

        leadsWith(
                ben,
                "[data-best]:has-text('L=9')",
                "job-tasks canvas",
                losses + " .nan",
                losses + ":text-is('10')");
        assertThat(ben.locator(losses).allTextContents()).containsExactly("9", "10", "NaN");
        assertThat(ben.innerText("job-tasks header .nan")).isEqualTo("1 with NaN");
        ben.click("job-tasks th button:has-text('loss')");
        ben.waitForSelector("job-tasks th[aria-sort=descending]");
        assertThat(ben.locator(losses).allTextContents()).containsExactly("10", "9", "NaN");
        ben.click("button:text-is('Lowest')");
        ben.waitForSelector("[data-best]:has-text('L=10')");
    }

    @Test
    void theJobListPagesFromActiveJobsIntoEndedOnes() {
        String held = "{name: 'paged', run: 'true', held: true}";
        List<Object> jobs = new ArrayList<>();
        for (int i = 0; i < 53; i++) {
            jobs.add(submit(admin, held));
        }
        TeamBrowserIT.call(admin, "POST", "jobs/" + jobs.getLast() + "/cancel", "{}");
        show(admin, "jobs?q=paged");

        admin.waitForSelector(".pager:has-text('1–50 of 53')");
        admin.click("text=Next page");
        admin.waitForSelector(".pager:has-text('51–53 of 53')");
        assertThat(admin.locator("tr[data-job] .state").allTextContents())
                .containsExactly("pending", "pending", "cancelled");
    }

    @Test
    void aQueueFromTheFormOwnsItsNode() {
        show(ada, "job/" + training);
        ada.waitForSelector(".screen-head :text('running')");
        show(ada, "nodes");
        ada.waitForSelector("tr[data-node=n01]");
        show(admin, "queues");
        admin.fill("queues-screen [name=name]", "robotics");
        admin.fill("[name=owns]", "n01");
        admin.click("text=Add queue");

        assertThat(admin.innerText("tr:has([data-queue=robotics])")).contains("none", "n01");
        assertThat(admin.innerText("[data-lending]")).endsWith("are lent");
        assertThat(admin.locator("th").allTextContents()).doesNotContain("Budget", "Tier");
        ada.waitForSelector("tr[data-node=n01] :text('owned by robotics')");
        show(ada, "gpus");
        leadsWith(ada, ".gpu-grid :text('owned by robotics')");
    }
}
