package io.stoker.dist.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The dashboard of 300 simulated nodes, which are more than one page, at 1280 pixels.
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
class LargeFleetBrowserIT {
    private DemoProcess demo;
    private Chromium chromium;
    private Page page;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        chromium = Chromium.start();
        demo = DemoProcess.start(folder, "--nodes", "300", "--insecure-loopback");
        demo.await("/api/v1/cluster", now -> now.at("/nodes/simulated").asInt() == 300);
        page = chromium.browser().newPage(new Browser.NewPageOptions().setViewportSize(1280, 800));
        page.setDefaultTimeout(60_000);
    }

    @AfterAll
    void stop() {
        if (chromium != null) {
            chromium.close();
        }
        if (demo != null) {
            demo.close();
        }
    }

    private void show(String screen) {
        page.navigate(demo.address() + "/#/" + screen);
    }

    @Test
    void aFilterCoversAllNodes() throws Exception {
        demo.send("POST", "/api/v1/nodes/sim-290/drain", "{}");
        show("nodes");
        page.click("button:text-is('Drained')");

        page.waitForSelector("tr[data-node=sim-290] button:text-is('Undrain')");
    }

    @Test
    void aFaultKeepsItsMessageAndItsNodeLeadsTheHealthList() throws Exception {
        show("faults");
        page.selectOption("fault-form [name=kind]", "NODE_DOWN");
        page.selectOption("fault-form [name=node]", "sim-280");
        page.fill("fault-form [name=seconds]", "600");
        page.fill("fault-form [name=message]", "cable pulled");
        page.click("fault-form button");
        page.waitForSelector("tr[data-fault]:has-text('sim-280'):has-text('cable pulled')");

        show("health");
        page.waitForSelector("health-screen tr[data-node=sim-280]");
        assertThat(page.innerText("health-screen tr[data-node] .state")).isEqualTo("failed");
        show("nodes?state=lost");
        page.waitForSelector("tr[data-node=sim-280]:has-text('ago: the simulated node went down')");

        demo.send("POST", "/api/v1/nodes/sim-280/drain", "{}");
        page.click("tr[data-node=sim-280] button:text-is('Undrain')");
        page.waitForSelector(".toast:has-text('undrained, but still lost')");
        show("faults");
        page.click("tr[data-fault]:has-text('cable pulled') button:text-is('Clear')");
        page.waitForSelector(".fault-bar[title*='cable pulled'][title*='closed after']");
        assertThat(page.innerText("faults-screen")).doesNotContain("recovered");
    }

    @Test
    void theButtonOfEachListLiesInsideItsPanel() throws Exception {
        demo.send(
                "POST",
                "/api/v1/faults",
                "{\"kind\":\"gpu_error\",\"node\":\"sim-270\",\"durationSeconds\":600}");
        for (String screen : List.of("jobs", "nodes", "faults", "queues")) {
            show(screen);
            String button = screen + "-screen .row-actions button:last-child";
            page.waitForSelector(button);
            Object beyond =
                    page.locator(button)
                            .first()
                            .evaluate(
                                    "button => Math.round(button.getBoundingClientRect().right - button.closest('.panel').getBoundingClientRect().right)");
            assertThat((int) beyond).as(screen).isNotPositive();
            Chromium.screenshot(page, screen + "-300");
            page.setViewportSize(390, 800);
            page.waitForFunction("() => document.documentElement.scrollWidth <= 390");
            Chromium.screenshot(page, screen + "-300-phone");
            BoundingBox box = page.locator(button).first().boundingBox();
            assertThat(box.x + box.width).as(screen + " on a phone").isLessThanOrEqualTo(390);
            page.setViewportSize(1280, 800);
        }
    }

    @Test
    void theCommandOfCostHasItsPeriod() {
        show("cost?step=month");

        page.waitForSelector("cli-footer:has-text('stoker usage --by queue --since 2')");
    }

    @Test
    void aLostReplyMakesOneJob() throws Exception {
        FormsBrowserIT.loseNextSubmissionsReply(page);
        show("submit");
        page.fill("[name=name]", "only-once");
        page.click("submit-screen button.primary");
        page.waitForSelector(".field-error:has-text('may exist already')");

        page.click("submit-screen button.primary");

        page.waitForSelector("job-screen h1:has-text('only-once')");
        assertThat(demo.get("/api/v1/jobs?q=only-once").at("/metadata/total").asInt()).isOne();
    }

    /// Runs last, because half of the fleet stays down.
    @Test
    @Order(Integer.MAX_VALUE)
    void withManyNodesLostBusyStaysBelowAllocatedAndFaultsSaysWhatItOmits() throws Exception {
        for (int node = 100; node < 250; node++) {
            demo.send(
                    "POST",
                    "/api/v1/faults",
                    "{\"kind\":\"node_down\",\"node\":\"sim-%d\",\"durationSeconds\":600}"
                            .formatted(node));
        }
        demo.await("/api/v1/cluster", now -> now.at("/nodes/lost").asInt() >= 150);

        show("faults");
        page.waitForSelector("fault-lanes :text('The first 24 of')");
        page.waitForSelector("header :text('The first 100 of')");
        page.waitForFunction(
                "() => document.querySelector('[data-stat=open-faults]').textContent >= 150");
        assertThat(page.locator("tr[data-fault] button").count()).isEqualTo(100);
        show("overview");
        page.waitForSelector("[data-stat=busy]:text-matches('^[1-9]')");
        List<Integer> shares =
                page.locator("[data-stat=allocated], [data-stat=busy]").allInnerTexts().stream()
                        .map(text -> Integer.valueOf(text.replace("%", "")))
                        .toList();
        assertThat(shares.getLast()).isLessThanOrEqualTo(shares.getFirst());
    }
}
