package io.stoker.rules;

import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Looks at the libraries on a class path: whose they are, and whether anything is there twice.
/// Needs no network.
final class Libraries {

    private static final Pattern IN_REPOSITORY =
            Pattern.compile(".*/([^/]+)/([^/]+)/\\1-\\2(?:-[^/]+)?\\.jar");

    private static final Pattern LIBRARY =
            Pattern.compile(
                    "<artifactId>((?!stoker-)[^<]*)</artifactId>\\s*<version>([^<]*)</version>");
    private static final Pattern OPEN_VERSION =
            Pattern.compile("[\\[(].*[\\])]|LATEST|RELEASE|.*-SNAPSHOT");

    private Libraries() {}

    /// {@return the jars that tests run with, without the project's own}
    static List<Path> onClassPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar") && !entry.contains("/io/stoker/"))
                .filter(entry -> !entry.contains("/org/apache/maven/")) // runs the tests
                .filter(entry -> IN_REPOSITORY.matcher(entry).matches())
                .map(Path::of)
                .distinct()
                .toList();
    }

    /// {@return the groups that may be there, from a table of groups and licences}
    static List<String> allowed(String table) {
        return table.lines()
                .filter(line -> !line.startsWith("#") && !line.isBlank())
                .map(line -> line.split("\\s+")[0])
                .toList();
    }

    /// {@return jars of nobody in the table}
    static List<Path> unknown(List<Path> jars, List<String> groups) {
        return jars.stream()
                .filter(jar ->
                        groups.stream()
                                .noneMatch(group ->
                                        jar.toString()
                                                .contains("/" + group.replace('.', '/') + "/")))
                .toList();
    }

    /// {@return libraries that are there in two versions}
    static List<String> twice(List<Path> jars) {
        SortedMap<String, String> versions = new TreeMap<>();
        List<String> twice = new ArrayList<>();
        for (Path jar : jars) {
            Matcher name = IN_REPOSITORY.matcher(jar.toString());
            if (name.matches()) {
                // Jackson 3, which fabric8 uses, has other packages than Jackson 2 and runs beside
                // it.
                String line = jar.toString().contains("/tools/jackson/") ? " 3" : "";
                // The AWS SDK's parts have names such as `annotations`.
                String owner = jar.toString().contains("/awssdk/") ? "aws " : "";
                String other = versions.putIfAbsent(owner + name.group(1) + line, name.group(2));
                if (other != null && !other.equals(name.group(2))) {
                    twice.add("%s %s and %s".formatted(name.group(1), other, name.group(2)));
                }
            }
        }
        return twice;
    }

    /// {@return classes that two jars have: which one counts would depend on their order.
    /// Annotations do nothing by themselves and may be there twice}
    static List<String> sameClasses(List<Path> jars) throws IOException {
        Map<String, Path> owners = new TreeMap<>();
        List<String> twice = new ArrayList<>();
        for (Path jar : jars) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                for (ZipEntry entry : zip.stream().toList()) {
                    String name = entry.getName();
                    boolean counts =
                            name.endsWith(".class")
                                    && !name.startsWith("META-INF/")
                                    // They say something to tools, and do nothing.
                                    && !name.matches(".*/annotations?/[^/]+")
                                    && !name.endsWith("module-info.class");
                    Path other = counts ? owners.putIfAbsent(name, jar) : null;
                    if (other != null && !isAnnotation(zip, entry)) {
                        twice.add(
                                "%s in %s and %s"
                                        .formatted(name, other.getFileName(), jar.getFileName()));
                    }
                }
            }
        }
        return twice;
    }

    private static boolean isAnnotation(ZipFile zip, ZipEntry entry) throws IOException {
        return ClassFile.of()
                .parse(zip.getInputStream(entry).readAllBytes())
                .flags()
                .has(AccessFlag.ANNOTATION);
    }

    /// {@return versions in build files that can become others by themselves}
    static List<String> openVersions(Path repository) throws IOException {
        List<String> open = new ArrayList<>();
        for (Path file : Tidy.files(repository)) {
            if (file.endsWith("pom.xml")) {
                String text = Files.readString(repository.resolve(file));
                for (String version : openVersions(text)) {
                    open.add(file + ": " + version);
                }
            }
        }
        return open;
    }

    /// {@return the same in one build file; the project's own version may be in the making}
    static List<String> openVersions(String buildFile) {
        return LIBRARY.matcher(buildFile)
                .results()
                .filter(library -> OPEN_VERSION.matcher(library.group(2)).matches())
                .map(library -> library.group(1) + " " + library.group(2))
                .toList();
    }
}
