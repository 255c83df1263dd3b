package io.stoker.rules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes a public type as one line of signatures, and compares such a line with today's type.
///
/// Types within signatures are compared by simple name, because internal types may move.
final class ReleasedApi {

    static final List<String> RELEASES =
            List.of(
                    "released-api.txt",
                    "released-api-c1778c74.txt",
                    "released-api-0.2.0.txt",
                    "released-api-0.3.0.txt");

    /// The types whose present members, and nested types, the coming release makes stable. What is
    /// neither here nor in a release's list is internal.
    static final List<Class<?>> STABLE_FROM_NEXT_RELEASE = List.of();

    private static final Pattern QUALIFIER = Pattern.compile("\\w+[.$](?=\\w)");
    private static final Set<String> IMPLIED =
            Set.of("String toString()", "int hashCode()", "boolean equals(Object)");
    private static final String ABSTRACT = "abstract ";
    private static final String SEPARATOR = "; ";

    private ReleasedApi() {}

    /// {@return the lines of a release's list}
    static List<String> read(String file) {
        try {
            return Files.readAllLines(
                    Tidy.repository().resolve("tests/rules/src/test/resources/" + file));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /// {@return the types of all releases}
    static Set<String> typeNames() {
        return RELEASES.stream()
                .flatMap(file -> read(file).stream())
                .map(line -> line.substring(0, line.indexOf(SEPARATOR)))
                .collect(Collectors.toSet());
    }

    /// {@return one line for each of these types, and for each public type within them}
    static List<String> describeAll(List<Class<?>> types) {
        return types.stream()
                .flatMap(ReleasedApi::withNested)
                .map(ReleasedApi::describe)
                .sorted()
                .toList();
    }

    static String describe(Class<?> type) {
        return type.getName() + SEPARATOR + String.join(SEPARATOR, signatures(type, false));
    }

    /// {@return the changes since `line` was written that break a caller or an implementer}
    static List<String> breaks(String line) {
        List<String> parts = List.of(line.split(SEPARATOR));
        String name = parts.getFirst();
        Optional<Class<?>> type = load(name).filter(one -> Modifier.isPublic(one.getModifiers()));
        if (type.isEmpty()) {
            return List.of(name + ": removed, or no longer public");
        }
        Set<String> today = signatures(type.get(), true);
        List<String> found = new ArrayList<>();
        for (String old : parts.subList(1, parts.size())) {
            if (!today.contains(old) && !today.contains(old.replace(ABSTRACT, ""))) {
                found.add(name + ": removed or changed: " + old);
            }
        }
        signatures(type.get(), false).stream()
                .filter(now -> now.startsWith(ABSTRACT) && !parts.contains(now))
                .forEach(now -> found.add(name + ": implementers lack: " + now));
        return found;
    }

    private static Optional<Class<?>> load(String name) {
        try {
            return Optional.of(Class.forName(name, false, ReleasedApi.class.getClassLoader()));
        } catch (ClassNotFoundException missing) {
            return Optional.empty();
        }
    }

    private static Stream<Class<?>> withNested(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                ? Stream.concat(
                        Stream.of(type),
                        Stream.of(type.getDeclaredClasses()).flatMap(ReleasedApi::withNested))
                : Stream.empty();
    }

    private static SortedSet<String> signatures(Class<?> type, boolean inherited) {
        SortedSet<String> all = new TreeSet<>();
        all.add(type.isRecord() ? "record" : type.isInterface() ? "interface" : "class");
        boolean open = !type.isSealed() && !Modifier.isFinal(type.getModifiers());
        if (open) {
            all.add("extensible");
        }
        supertypes(type)
                .filter(parent -> parent != Object.class && parent != Record.class)
                .forEach(parent -> all.add("extends " + parent.getSimpleName()));
        for (Field field : type.getFields()) {
            all.add(prefix(field) + simple(field.getGenericType()) + " " + field.getName());
        }
        for (Constructor<?> constructor : type.getConstructors()) {
            all.add("new" + parameters(constructor));
        }
        for (Method method : inherited ? type.getMethods() : type.getDeclaredMethods()) {
            int modifiers = method.getModifiers();
            if (Modifier.isPublic(modifiers) && !method.isSynthetic()) {
                all.add(
                        (open && Modifier.isAbstract(modifiers) ? ABSTRACT : prefix(method))
                                + simple(method.getGenericReturnType())
                                + " "
                                + method.getName()
                                + parameters(method));
            }
        }
        all.removeAll(IMPLIED);
        return all;
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.<Class<?>>concat(
                        Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(parent -> Stream.concat(Stream.of(parent), supertypes(parent)));
    }

    private static String prefix(Member member) {
        return Modifier.isStatic(member.getModifiers()) ? "static " : "";
    }

    private static String parameters(Executable member) {
        String thrown = simple(member.getGenericExceptionTypes());
        return "(%s)%s"
                .formatted(
                        simple(member.getGenericParameterTypes()),
                        thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String simple(Type... types) {
        return Stream.of(types)
                .map(type -> QUALIFIER.matcher(type.getTypeName()).replaceAll(""))
                .collect(Collectors.joining(","));
    }
}
