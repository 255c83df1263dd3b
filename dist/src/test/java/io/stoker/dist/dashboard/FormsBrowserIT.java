package io.stoker.dist.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ReducedMotion;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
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

/// Forms and pages act on the object that they show, keep what was typed, and name what is wrong.
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class FormsBrowserIT {
    private static final String SUBMIT = "submit-screen button.primary";

    private final List<String> errors = new ArrayList<>();
    private Chromium chromium;
    private ClusterProcess cluster;
    private Page page;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        chromium = Chromium.start();
        Settings settings = SignInBrowserIT.settings(folder).with(Setting.GPUS, "4", "test");
        cluster =
                ClusterProcess.start(
                        new ClusterPlan(settings, folder.resolve("data"), true, Optional.empty()));
        page =
                chromium.browser()
                        .newPage(
                                new Browser.NewPageOptions()
                                        .setViewportSize(1280, 800)
                                        .setReducedMotion(ReducedMotion.REDUCE));
        page.setDefaultTimeout(30_000);
        page.onPageError(errors::add);
        show("users");
        page.fill("sign-in input", Files.readString(cluster.token().orElseThrow()).strip());
        page.click("sign-in button");
        page.waitForSelector("top-bar [data-state=live]");
    }

    @AfterEach
    void noScriptFailed() {
        page.unrouteAll();
        page.setViewportSize(1280, 800);
        page.evaluate("sessionStorage.clear()");
        show("users");
        page.waitForSelector("users-screen");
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

    private void show(String screen) {
        page.navigate(cluster.url() + "/#/" + screen);
    }

    private Map<?, ?> read(String path, String part) {
        return (Map<?, ?>) TeamBrowserIT.call(page, "GET", path, "undefined").get(part);
    }

    private Object submit(String job) {
        return ((Map<?, ?>) TeamBrowserIT.call(page, "POST", "jobs", job).get("metadata"))
                .get("id");
    }

    /// The controller gets the next submission, and the page gets no reply. A dry run passes.
    static void loseNextSubmissionsReply(Page page) {
        page.route(
                url -> url.matches(".*/api/v1/jobs(\\?user=\\w+)?"),
                route -> {
                    route.fetch();
                    route.abort();
                },
                new Page.RouteOptions().setTimes(1));
    }

    private void inspect(String name) {
        errors.addAll(Accessibility.faults(page));
        Chromium.screenshot(page, name);
        page.setViewportSize(390, 800);
        page.waitForFunction("() => document.documentElement.scrollWidth <= 390");
        Chromium.screenshot(page, name + "-phone");
        page.setViewportSize(1280, 800);
    }

    @Test
    void addingAQueueThatExistsChangesNothing() {
        TeamBrowserIT.call(page, "PUT", "queues/robotics", "{paused: true, owns: 'n99'}");
        show("queues");
        page.fill("queues-screen [name=name]", "robotics");
        page.click("text=Add queue");

        page.waitForSelector("[name=name] + .field-error:has-text('exists already')");
        assertThat(read("queues/robotics", "spec").get("paused")).isEqualTo(true);
        assertThat(page.innerText("tr:has([data-queue=robotics])"))
                .contains("no such node yet: n99");
        inspect("queue-exists");
    }

    @Test
    void aScheduleIsReplacedOnlyAfterAQuestion() {
        submit("{name: 'my-job', run: 'true', schedule: '0 6 1 1 *'}");
        show("submit");
        page.fill("[name=schedule]", "0 7 1 1 *");
        page.click(SUBMIT);
        page.click("dialog:has-text('Replace my-job?') button:text-is('Keep')");
        assertThat(read("schedules/my-job", "spec").values().toString()).contains("0 6 1 1 *");

        page.click(SUBMIT);
        page.click("dialog [data-yes]");
        page.waitForSelector("schedules-screen :text('0 7 1 1 *')");
    }

    @Test
    void aLostReplyMakesOneJob() {
        loseNextSubmissionsReply(page);
        show("submit");
        page.fill("[name=name]", "only-once");
        page.fill("[name=run]", "true");
        page.click(SUBMIT);
        page.waitForSelector(".field-error:has-text('may exist already')");
        assertThat(read("jobs?q=only-once", "metadata").get("total")).isEqualTo(1);

        page.reload();
        page.click(SUBMIT);

        page.waitForSelector("job-screen h1:has-text('only-once')");
        assertThat(read("jobs?q=only-once", "metadata").get("total")).isEqualTo(1);
    }

    @Test
    void eachServiceHasItsOwnScaleForm() {
        for (String name : List.of("one", "two")) {
            submit(
                    "{kind: 'Service', name: '%s', cpus: 0.1, run: 'sleep 300', replicas: {min: 0, max: 1}}"
                            .formatted(name));
        }
        show("services?open=one");
        page.fill("[name=max]", "3");
        page.click("a.name:text-is('two')");
        page.waitForSelector("h2:text-is('two')");
        assertThat(page.inputValue("[name=max]")).isEqualTo("1");

        page.fill("[name=min]", "5");
        page.click("button:text-is('Scale')");
        assertThat(page.innerText("label .field-error")).doesNotContain("line 1");
        inspect("service-error");
        List.of("one", "two")
                .forEach(name ->
                        TeamBrowserIT.call(page, "DELETE", "services/" + name, "undefined"));
    }

    @Test
    void theFormKeepsItsTextAndShowsErrorsAtTheirFields() {
        show("submit?as=yaml");
        page.fill("[name=file]", "run: pasted");
        page.click("button:text-is('Form')");
        Map.of("limit", "3", "memory", "16", "env", "FOO")
                .forEach((name, text) -> page.fill("[name=" + name + "]", text));
        page.reload();
        page.click(SUBMIT);
        page.waitForSelector("[name=limit] + .field-error:has-text('2h')");
        page.waitForSelector("[name=memory] + .field-error:has-text('16GiB')");
        inspect("submit-errors");

        page.fill("[name=limit]", "soon");
        page.fill("[name=memory]", "1GiB");
        page.click(SUBMIT);
        page.waitForSelector("[name=env] + .field-error:has-text('FOO')");
        page.fill("[name=env]", "FOO=1");
        page.click(SUBMIT);
        page.waitForSelector("[name=limit] + .field-error:has-text('soon')");
        assertThat(page.innerText("main")).doesNotContain("column");

        page.setViewportSize(390, 800);
        assertThat(page.locator(".why-panel h2").boundingBox().y)
                .isLessThan(page.locator(SUBMIT).boundingBox().y);
        page.click("button:text-is('YAML')");
        assertThat(page.inputValue("[name=file]")).isEqualTo("run: pasted");
    }

    @Test
    void ticksMoveNoRowAndTheQuestionNamesTheirJobs() {
        submit("{name: 'tick-a', run: 'true', held: true}");
        submit(
                "{name: 'tick-b-with-a-name-that-is-long', run: 'true', begin: '2099-01-01T12:00:00Z'}");
        show("jobs?q=tick-");
        Locator box = page.locator("tr[data-job]:has-text('tick-a') input");
        double top = box.boundingBox().y;
        box.check();
        page.waitForSelector(".bulk");
        assertThat(box.boundingBox().y).isEqualTo(top);
        page.waitForSelector("tr.reason:has-text('Jan 1, 2099')");
        inspect("jobs-ticked");
        page.click(".bulk button:text-is('Cancel')");
        page.click("dialog:has-text('tick-a') button:text-is('Keep')");

        show("jobs?q=tick-b");
        page.waitForSelector(".pager:has-text('of 1')");
        show("jobs?q=tick-");
        assertThat(box.isChecked()).isFalse();
    }

    @Test
    void runningJobsComeFirstAndTheirTimeAdvances() {
        Object running = submit("{name: 'crowd-running', cpus: 0.1, run: 'sleep 300'}");
        for (int i = 0; i < 55; i++) {
            submit("{name: 'crowd', run: 'true', held: true}");
        }
        show("job/" + running);
        Locator time = page.locator("[data-lead] div:has-text('Running time') dd");
        String before = time.innerText();
        page.waitForCondition(() -> !time.innerText().equals(before));

        show("home");
        page.waitForSelector("[data-active] tbody tr:has-text('crowd-running')");
        show("jobs?q=crowd");
        assertThat(page.innerText("tr[data-job]")).contains("crowd-running");
        page.click("text=Next page");
        page.reload();
        page.waitForSelector(".pager:has-text('51–56 of 56')");
        TeamBrowserIT.call(page, "POST", "jobs/" + running + "/cancel", "{}");
    }

    @Test
    void theLatestFailureComesFirst() {
        Object old = submit("{name: 'old', cpus: 0.1, retries: 0, run: 'false', held: true}");
        show("job/" + submit("{name: 'young', cpus: 0.1, retries: 0, run: 'false'}"));
        page.waitForSelector(".screen-head :text('failed')");
        show("job/" + old);
        page.click("button:text-is('Release')");
        page.waitForSelector(".screen-head :text('failed')");

        show("overview");
        assertThat(page.innerText("[data-failures] li a")).isEqualTo(old + " old");
    }

    @Test
    void aTaskKeepsItsNameAndValuesAndACrashedOneIsNotTheBest() {
        Object sweep =
                submit(
                        "{name: 'sweep', cpus: 0.1, retries: 0, matrix: {L: ['1', '2', '3']}, run: 'stoker-notify progress --step 5 --loss $L; echo w > $STOKER_OUTPUT_DIR/w; test $L != 1'}");
        show("job/" + sweep);
        page.waitForSelector(".screen-head :text('failed')");
        page.waitForSelector("job-tasks tr:has-text('failed')");
        page.waitForSelector("[data-best]:has-text('L=2')");
        page.waitForSelector("job-tasks td[data-label=loss]:text-is('3')");
        page.click("job-tasks th button:has-text('loss')");
        page.reload();
        page.waitForSelector("job-tasks th[aria-sort=descending]");
        inspect("sweep-order");

        page.click("text=Compare the top rows");
        page.waitForSelector("compare-screen a:text-is('%s_2 L=3')".formatted(sweep));
        inspect("sweep-compare");
        page.fill("top-bar input", sweep + "_1");
        page.keyboard().press("Enter");
        page.waitForSelector("job-screen h1 :text-is('%s_1')".formatted(sweep));
        assertThat(page.innerText("[data-lead]")).contains("job " + sweep, "L=2");
        inspect("task");
        TeamBrowserIT.call(
                page, "POST", "results/of-task/versions", "{job: '%s_1'}".formatted(sweep));
        show("results/of-task");
        page.waitForSelector("td[data-label=From] a:text-is('%s_1')".formatted(sweep));
    }

    @Test
    void aChangedCopyNeedsOnlyTheChange() {
        Object job = submit("{name: 'copied', gpus: 2, cpus: 0.1, run: 'echo a\\necho b'}");
        show("job/" + job);
        assertThat(page.textContent(".command")).contains("echo a\necho b");
        page.click("text=Submit a changed copy");
        page.waitForSelector("[data-start]");
        page.fill("[name=file]", page.inputValue("[name=file]") + "gpus: 1");
        page.click(SUBMIT);

        page.waitForSelector("job-screen:has-text('copied') [data-lead]:has-text('1 GPU')");
    }

    @Test
    void aJobWithRolesShowsEachProgramAndItsLines() {
        show(
                "job/"
                        + submit(
                                "{name: 'agents', roles: [{name: 'server', workers: 2, ports: ['http'], cpus: 0.1, run: 'echo serving; sleep 300'}, {name: 'learner', cpus: 0.1, gpus: 1, primary: true, run: 'echo learned; sleep 300'}]}"));
        page.waitForSelector(".log:has-text('server] serving'):has-text('learner] learned')");
        page.waitForSelector("[data-roles] tr:has-text('learner primary'):has-text('1 of 1')");
        assertThat(page.locator("[data-roles] tbody tr").allInnerTexts())
                .satisfiesExactly(
                        server -> assertThat(server).contains("of 2", "http", "echo serving"),
                        learner -> assertThat(learner).contains("1 GPU", "echo learned"));
        page.selectOption("log-view [aria-label=Rank]", "server");
        page.waitForSelector(".log:has-text('[0 server] serving'):has-text('[1 server] serving')");
        assertThat(page.innerText(".log")).doesNotContain("learned");
        assertThat(page.waitForDownload(() -> page.click("log-view a[download]")).path())
                .content()
                .contains("serving")
                .doesNotContain("learned");
        page.locator("details.fold")
                .evaluateAll("folds => folds.forEach(fold => fold.open = true)");
        inspect("roles");
        page.click(".screen-head button:text-is('Cancel')");
        page.click("dialog [data-yes]");
        page.waitForSelector(".screen-head :text('cancelled')");
    }

    @Test
    void anErrorEndsWithItsOutage() {
        page.route("**/api/v1/{policies,stream*}", Route::abort);
        show("whatif");
        page.reload();
        page.waitForSelector(".problem:has-text('does not answer')");

        page.unrouteAll();

        page.waitForSelector("whatif-screen:not(:has(.problem)) [name=order]");
    }

    @Test
    void aCurveOfFastStepsKeepsItsSpike() {
        show(
                "job/"
                        + submit(
                                "{cpus: 0.1, run: 'for i in $(seq 200); do echo step $i/200 loss=$((i == 77 ? 90 : 1)).5; sleep 0.03; done'}"));

        page.waitForFunction(
                "() => document.querySelector('job-curves line-chart')?.chart?.data.datasets[0]?.data.some(point => point.y === 90.5)");
    }

    @Test
    void aWhatIfBeginsWithASummary() {
        show("whatif");
        page.fill("[name=addNodes]", "1");
        page.click("whatif-screen button.primary");

        assertThat(page.innerText("[data-summary]")).isNotBlank();
    }

    @Test
    void aLostReplyToRunAgainMakesOneJob() {
        show("job/" + submit("{name: 'twice-only', cpus: 0.1, run: 'true'}"));
        page.waitForSelector(".screen-head :text('completed')");
        String first = page.url();
        loseNextSubmissionsReply(page);
        page.click("button:text-is('Run again')");
        page.waitForSelector(".toast:has-text('may exist already')");

        page.click("button:text-is('Run again')");

        page.waitForURL(url -> !url.equals(first));
        assertThat(read("jobs?q=twice-only", "metadata").get("total")).isEqualTo(2);
    }

    @Test
    void aReservationSaysWhatItTookAndItsGpusAreNotCalledFree() {
        show("reservations");
        page.fill("form [name=name]", "course");
        page.fill("[name=start]", LocalDateTime.now().truncatedTo(ChronoUnit.MINUTES).toString());
        page.fill("[name=gpus]", "2");
        page.fill("[name=users]", "ada");
        page.fill("[name=duration]", "3");
        page.click("button:text-is('Reserve')");
        page.waitForSelector("[name=duration] + .field-error:has-text('2h')");
        page.fill("[name=duration]", "1h");
        page.click("button:text-is('Reserve')");
        page.waitForSelector(".toast:has-text('4 GPUs on 1 node')");
        try {
            show("gpus");
            page.waitForSelector("free-gpus li:has-text('none free'):has-text('reserved')");
            page.waitForSelector(".gpu-grid li:has-text('reserved')");
            assertThat(page.innerText(".panel:has(.gpu-legend)")).doesNotContain("free");
        } finally {
            TeamBrowserIT.call(page, "DELETE", "reservations/course", "undefined");
        }
    }

    @Test
    void aListKeepsItsFilterAndRevokeNamesTheUser() {
        for (String user : List.of("grace", "linus")) {
            TeamBrowserIT.call(page, "POST", "tokens", "{user: '" + user + "'}");
        }
        show("users");
        page.fill("users-screen [type=search]", "grace");
        page.reload();
        page.waitForSelector("[data-users] a:text-is('grace')");
        assertThat(page.innerText("[data-users]")).doesNotContain("linus");
        assertThat(page.inputValue("users-screen [type=search]")).isEqualTo("grace");

        page.click("tr:has-text('linus') button:text-is('Revoke')");
        page.click("dialog:has-text('token of linus') button:text-is('Keep')");
    }

    @Test
    void aSearchFindsATaskThatHasNotStarted() {
        Object sweep = submit("{held: true, matrix: {L: ['1', '2', '3']}, run: 'true'}");

        page.fill("top-bar input", sweep + "_2");
        page.keyboard().press("Enter");

        page.waitForSelector("job-screen :is(h1, .problem)");
        assertThat(page.innerText("job-screen")).contains(sweep + "_2", "L=3");
    }

    @Test
    void aWorkflowLeadsToItsStepAndTheStepToItsResult() {
        Object run =
                submit(
                        "{name: 'nightly', cpus: 0.1, retries: 0, jobs: {fit: {run: 'echo w > $STOKER_OUTPUT_DIR/w', result: 'weights'}, check: {needs: ['fit'], run: 'false'}, publish: {needs: ['check'], run: 'true'}}}");
        show("workflows");
        page.waitForSelector("tr:has-text('nightly'):has-text('failed')");
        inspect("workflows");
        page.click("workflows-screen a:text-is('%s')".formatted(run));
        page.waitForSelector("tr:has-text('publish'):has-text('check did not complete')");
        inspect("workflow-run");

        page.click("a:text-is('fit')");
        page.waitForSelector("[data-lead] a:text-is('%s')".formatted(run));
        page.click("[data-lead] a:text-is('weights')");
        page.waitForSelector("results-screen td[data-label=Files]:text-is('1')");
        page.fill("[name=with]", "queue:nowhere");
        page.click("button:text-is('Share')");
        page.waitForSelector("[name=with] + .field-error:has-text('nowhere')");
        inspect("result");
        page.click(".screen-head a:text-is('Results')");
        page.waitForSelector("results-screen a.name");
        inspect("results-list");
    }
}
