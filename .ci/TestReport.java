import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// Copies Maven's output and sums up its test reports, in the lines that `./verify` shows:
/// `report:` as each module ends, then `failure:`, `skipped:` by reason, and `total:`.
///
/// usage, in the project's root: `mvn -B verify | java .ci/TestReport.java FILE`; reports older
/// than FILE are left out.
final class TestReport {

    private static final int SLOWEST = 30;
    private static final Pattern MODULE_END =
            Pattern.compile("--- \\S*failsafe\\S*:verify .*@ stoker-(\\w+) ---");

    private final FileTime since;

    /// Tests, failures and skips of each module.
    private final Map<String, int[]> counts = new TreeMap<>();

    private final Map<String, Double> seconds = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();

    /// The class of each skipped test, by reason.
    private final Map<String, List<String>> skipped = new TreeMap<>();

    private TestReport(FileTime since) {
        this.since = since;
    }

    public static void main(String[] arguments) throws Exception {
        TestReport report = new TestReport(Files.getLastModifiedTime(Path.of(arguments[0])));
        BufferedReader maven = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = maven.readLine(); line != null; line = maven.readLine()) {
            System.out.println(line);
            Matcher end = MODULE_END.matcher(line);
            if (end.find()) {
                report.addModule(end.group(1));
            }
        }
        // A module whose first tests fail does not reach its end.
        try (Stream<Path> folders = Files.list(Path.of(""))) {
            for (Path folder : folders.sorted().toList()) {
                report.addModule(folder.toString());
            }
        }
        report.print();
    }

    private void addModule(String module) throws Exception {
        Path target = Path.of(module, "target");
        if (!Files.isDirectory(target) || counts.putIfAbsent(module, new int[3]) != null) {
            return;
        }
        try (Stream<Path> files =
                Files.find(
                        target,
                        2,
                        (file, attributes) ->
                                file.toString().matches(".*-reports/TEST-.*\\.xml")
                                        && attributes.lastModifiedTime().compareTo(since) >= 0)) {
            for (Path file : files.sorted().toList()) {
                add(file);
            }
        }
        int[] count = counts.get(module);
        if (count[0] > 0) {
            System.out.printf(
                    "report: %-10s %5d tests  %3d failed  %3d skipped%n",
                    module, count[0], count[1], count[2]);
        }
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
            skip("an assumption of @BeforeAll failed", name);
        }
        for (Element test : children(suite, "testcase")) {
            count[0]++;
            List<Element> problems = new ArrayList<>(children(test, "failure"));
            problems.addAll(children(test, "error"));
            if (!problems.isEmpty()) {
                count[1]++;
                failures.add(name + " " + test.getAttribute("name"));
                problems.forEach(problem ->
                        problem.getTextContent()
                                .lines()
                                .filter(line -> !line.matches("\\s+at (?!io\\.stoker).*|\\s*"))
                                .forEach(line -> failures.add("    " + line)));
            }
            for (Element skip : children(test, "skipped")) {
                count[2]++;
                skip(reason(skip), name);
            }
        }
    }

    private void skip(String reason, String className) {
        skipped.computeIfAbsent(reason, _ -> new ArrayList<>())
                .add(className.substring(className.lastIndexOf('.') + 1));
    }

    /// A condition's reason is an attribute; an assumption's is the first line of a stack trace.
    private static String reason(Element skip) {
        String text =
                skip.hasAttribute("message") ? skip.getAttribute("message") : skip.getTextContent();
        return text.strip()
                .lines()
                .findFirst()
                .orElse("no reason given")
                .replaceFirst("^(\\S+Exception: )?(Assumption failed: )?(.* ==> )?", "");
    }

    private static List<Element> children(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> (Element) nodes.item(i))
                .toList();
    }

    private void print() {
        System.out.println("slowest test classes:");
        seconds.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(SLOWEST)
                .forEach(one -> System.out.printf("  %6.1f s  %s%n", one.getValue(), one.getKey()));
        failures.forEach(line -> System.out.println("failure: " + line));
        skipped.forEach((reason, classes) ->
                System.out.printf(
                        "skipped: %s (%d in %s)%n",
                        reason, classes.size(), String.join(", ", new TreeSet<>(classes))));
        System.out.printf("total: %d %d %d%n", sum(0), sum(1), sum(2));
    }

    private int sum(int column) {
        return counts.values().stream().mapToInt(count -> count[column]).sum();
    }
}
