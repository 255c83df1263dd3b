package io.stoker.dist.dashboard;

import com.microsoft.playwright.Page;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Runs axe-core in a page.
final class Accessibility {
    private static final String RUN =
            """
            async () => (await axe.run({resultTypes: ['violations']})).violations
              .filter((rule) => ['serious', 'critical'].includes(rule.impact))
              .flatMap((rule) => rule.nodes.slice(0, 3).map((node) =>
                `${location.hash} ${rule.id} at ${node.target}: ${node.failureSummary}`))
            """;

    private Accessibility() {}

    /// {@return the serious and critical faults of what the page shows now}
    static List<String> faults(Page page) {
        if (page.evaluate("typeof axe").equals("undefined")) {
            // The page's content security policy forbids a script element.
            page.evaluate("() => {%s\n}".formatted(source()));
        }
        return ((List<?>) page.evaluate(RUN)).stream().map(String::valueOf).toList();
    }

    private static String source() {
        try (InputStream script = Accessibility.class.getResourceAsStream("/axe.min.js")) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
