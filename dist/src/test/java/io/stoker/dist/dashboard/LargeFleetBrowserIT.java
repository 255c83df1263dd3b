package io.stoker.dist.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The dashboard of 300 simulated nodes, which are more than one page, at 1280 pixels.
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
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
        page.waitForSelector("tr[data-node=sim-280]:has-text('ago:')");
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
        }
    }

    @Test
    void theCommandOfCostHasItsPeriod() {
        show("cost?step=month");

        page.waitForSelector("cli-footer:has-text('stoker usage --by queue --since 2')");
    }
}
