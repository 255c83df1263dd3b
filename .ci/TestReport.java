import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// Sums up Maven's test reports: counts by module, the slowest classes, and a line `skipped: ...`
/// for every skipped test.
///
/// usage, in the project's root: `java .ci/TestReport.java FILE`; reports older than FILE are left
/// out.
final class TestReport {

    private static final int SLOWEST = 20;

    /// Tests, failures and skips of each module.
    private final Map<String, int[]> counts = new TreeMap<>();

    private final Map<String, Double> seconds = new TreeMap<>();

    /// Test methods by class and reason.
    private final Map<List<String>, List<String>> skipped =
            new TreeMap<>((one, other) -> one.toString().compareTo(other.toString()));

    public static void main(String[] arguments) throws Exception {
        FileTime since = Files.getLastModifiedTime(Path.of(arguments[0]));
        TestReport report = new TestReport();
        try (Stream<Path> files =
                Files.find(
                        Path.of(""),
                        4,
                        (file, attributes) ->
                                file.toString().matches("[^/]+/target/\\w+-reports/TEST-.*\\.xml")
                                        && attributes.lastModifiedTime().compareTo(since) >= 0)) {
            for (Path file : files.toList()) {
                report.add(file);
            }
        }
        report.print();
    }

    private void add(Path file) throws Exception {
        Element suite =
                DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(file.toFile())
                        .getDocumentElement();
        String name = suite.getAttribute("name").replace("io.stoker.", "");
        seconds.merge(name, Double.valueOf(suite.getAttribute("time")), Double::sum);
        int[] count = counts.computeIfAbsent(file.getName(0).toString(), _ -> new int[3]);
        if (children(suite, "testcase").isEmpty()) {
            // Maven records neither the tests nor the reason in this case.
            System.out.printf(
                    "skipped: %s (all tests): an assumption of its @BeforeAll failed%n", name);
        }
        for (Element test : children(suite, "testcase")) {
            count[0]++;
            if (!children(test, "failure").isEmpty() || !children(test, "error").isEmpty()) {
                count[1]++;
                System.out.printf("failed: %s %s%n", name, test.getAttribute("name"));
            }
            for (Element skip : children(test, "skipped")) {
                count[2]++;
                skipped.computeIfAbsent(List.of(name, reason(skip)), _ -> new ArrayList<>())
                        .add(test.getAttribute("name").replaceFirst("[({\\[].*", ""));
            }
        }
    }

    /// A condition's reason is an attribute; an assumption's is the first line of a stack trace.
    private static String reason(Element skip) {
        String text =
                skip.hasAttribute("message") ? skip.getAttribute("message") : skip.getTextContent();
        return text.strip()
                .lines()
                .findFirst()
                .orElse("no reason given")
                .replaceFirst("^(\\S+Exception: )?(Assumption failed: )?", "");
    }

    private static List<Element> children(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> (Element) nodes.item(i))
                .toList();
    }

    private void print() {
        counts.forEach((module, count) ->
                System.out.printf(
                        "  %-10s %5d tests  %3d failed  %3d skipped%n",
                        module, count[0], count[1], count[2]));
        System.out.println("slowest test classes:");
        seconds.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(SLOWEST)
                .forEach(one -> System.out.printf("  %6.1f s  %s%n", one.getValue(), one.getKey()));
        skipped.forEach((key, methods) ->
                System.out.printf(
                        "skipped: %s (%d: %s): %s%n",
                        key.getFirst(),
                        methods.size(),
                        String.join(", ", methods.stream().distinct().toList()),
                        key.getLast()));
    }
}
