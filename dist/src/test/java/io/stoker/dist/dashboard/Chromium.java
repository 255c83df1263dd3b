package io.stoker.dist.dashboard;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Headless Chromium without background networking. A test is skipped where it is not installed.
record Chromium(Playwright playwright, Browser browser) implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/bin/chromium");
    private static final List<String> FLAGS =
            List.of(
                    "--headless",
                    "--disable-gpu",
                    "--disable-quic",
                    "--no-first-run",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync");

    static Chromium start() {
        assumeTrue(
                Files.isExecutable(PROGRAM),
                "skipped: no browser at " + PROGRAM + " (Debian: chromium)");
        Playwright playwright =
                Playwright.create(
                        new Playwright.CreateOptions()
                                .setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        var options = new BrowserType.LaunchOptions().setExecutablePath(PROGRAM).setArgs(FLAGS);
        return new Chromium(playwright, playwright.chromium().launch(options));
    }

    /// Writes `target/dashboard/NAME.png` if `-Dstoker.pictures=true` is set.
    static void screenshot(Page page, String name) {
        if (Boolean.getBoolean("stoker.pictures")) {
            page.waitForTimeout(1_500); // Charts are drawn after their data arrives.
            page.screenshot(
                    new Page.ScreenshotOptions()
                            .setPath(Path.of("target", "dashboard", name + ".png")));
        }
    }

    @Override
    public void close() {
        playwright.close();
    }
}
