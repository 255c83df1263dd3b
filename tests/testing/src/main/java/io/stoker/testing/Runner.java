package io.stoker.testing;

import java.util.Arrays;
import java.util.List;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Runs compiled tests without Maven, for `.ci/junit`.
///
/// usage: `Runner TAG_EXPRESSION CLASS[#METHOD]...`
public final class Runner {

    private Runner() {}

    public static void main(String[] arguments) {
        List<DiscoverySelector> selectors =
                Arrays.stream(arguments).skip(1).map(Runner::select).toList();
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectors)
                                .filters(TagFilter.includeTags(arguments[0]))
                                .build(),
                        summary);
        // The engine is a container too.
        boolean foundNothing = summary.getSummary().getContainersFoundCount() <= 1;
        if (foundNothing) {
            System.out.println("failure: no test of these classes has the tags " + arguments[0]);
        }
        // A test may leave threads that would keep the JVM alive.
        System.exit(foundNothing || summary.getSummary().getTotalFailureCount() > 0 ? 1 : 0);
    }

    private static DiscoverySelector select(String name) {
        return name.contains("#")
                ? DiscoverySelectors.selectMethod(name)
                : DiscoverySelectors.selectClass(name);
    }
}
