package io.stoker.testing;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/// Prints the lines that `./verify` sums up: `failure:` and `time:` at once, so that a run which is
/// stopped still has them, then `skipped:` by reason and `total:`. JUnit loads it as a service,
/// also under Maven; it prints only when the system property `stoker.report` is set. Tests run in
/// their module's directory.
public final class Report implements TestExecutionListener {

    private static final long MIN_METHOD_MILLIS = 1_000;

    private final String module;
    private final PrintStream out;
    private final Map<TestIdentifier, Long> startNanos = new HashMap<>();
    private final Map<String, String> classOfId = new HashMap<>();

    /// The class of each skipped test, by reason.
    private final Map<String, List<String>> skipped = new TreeMap<>();

    private int passed;
    private int failed;

    public Report() {
        this(
                Path.of("").toAbsolutePath().getFileName().toString(),
                System.getProperty("stoker.report") == null
                        ? new PrintStream(PrintStream.nullOutputStream())
                        : System.out);
    }

    Report(String module, PrintStream out) {
        this.module = module;
        this.out = out;
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        classOfId.put(test.getUniqueId(), classOf(test));
        if (!ownClass(test).isEmpty() && ownClass(test).equals(classOf(test))
                || !methodOf(test).isEmpty()) {
            startNanos.put(test, System.nanoTime());
        }
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        String text = reason.strip().lines().findFirst().orElse("no reason given");
        skipped.computeIfAbsent(
                        text.replaceFirst("^(Assumption failed: )?(.* ==> )?", ""),
                        _ -> new ArrayList<>())
                .add(classOf(test));
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        switch (result.getStatus()) {
            case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
            case ABORTED ->
                    executionSkipped(
                            test, result.getThrowable().map(Throwable::getMessage).orElse(""));
            case FAILED -> printFailure(test, result);
        }
        Long began = startNanos.remove(test);
        if (began != null) {
            long millis = (System.nanoTime() - began) / 1_000_000;
            if (methodOf(test).isEmpty() || millis >= MIN_METHOD_MILLIS) {
                out.printf("time: %d ms %s%s%n", millis, classOf(test), methodOf(test));
            }
        }
    }

    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        skipped.forEach((reason, classes) ->
                out.printf(
                        "skipped: %s (%d in %s)%n",
                        reason, classes.size(), String.join(", ", new TreeSet<>(classes))));
        int skips = skipped.values().stream().mapToInt(List::size).sum();
        out.printf("total: %d %d %d%n", passed, failed, skips);
        // Maven runs one plan for each class.
        skipped.clear();
        passed = 0;
        failed = 0;
    }

    private void printFailure(TestIdentifier test, TestExecutionResult result) {
        failed++;
        String seed = Seeds.areFixed() ? "" : " -D%s=%d".formatted(Seeds.PROPERTY, Seeds.of(0));
        StringWriter trace = new StringWriter();
        result.getThrowable().ifPresent(cause -> cause.printStackTrace(new PrintWriter(trace)));
        StringBuilder text = new StringBuilder();
        text.append("\nfailure: %s %s\n".formatted(classOf(test), test.getLegacyReportingName()));
        text.append(
                "failure:   repeat: .ci/junit %s%s %s\n".formatted(module, seed, classOf(test)));
        trace.toString()
                .lines()
                .filter(line -> !line.matches("\\s+at (?!(\\S*//)?io\\.stoker).*|\\s*"))
                .forEach(line -> text.append("failure:     ").append(line).append('\n'));
        out.print(text);
    }

    /// {@return the simple name of the outermost class around a test}
    private String classOf(TestIdentifier test) {
        String outer = test.getParentId().map(classOfId::get).orElse("");
        return outer.isEmpty() ? ownClass(test) : outer;
    }

    private static String ownClass(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof ClassSource source
                ? source.getJavaClass().getSimpleName()
                : "";
    }

    /// {@return `#name` for a test method, but nothing for each of its several runs}
    private static String methodOf(TestIdentifier test) {
        boolean oneRun = test.getUniqueIdObject().getLastSegment().getValue().startsWith("#");
        return !oneRun && test.getSource().orElse(null) instanceof MethodSource source
                ? "#" + source.getMethodName()
                : "";
    }
}
