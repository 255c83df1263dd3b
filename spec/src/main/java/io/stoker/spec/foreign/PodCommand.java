package io.stoker.spec.foreign;

import io.stoker.spec.text.ShellText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The variables and the command of a container. `$(NAME)` is filled in as Kubernetes does it: now
/// where the file has the value, and by a shell where only the running worker has it.
final class PodCommand {
    /// Stands on both sides of a variable that the shell fills in. No argument can hold it.
    private static final String LATE = "\0";

    /// Variables that refer to each other can double in size with each line of the file.
    private static final int MAX_FILLED_CHARS = 1 << 20;

    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]*+)\\)");
    private static final Pattern SHELL_NAME = Pattern.compile("[A-Za-z_]\\w*");

    private final Map<String, String> fixed = new LinkedHashMap<>();
    private final Map<String, String> exported = new LinkedHashMap<>();
    private final Set<String> inherited = new LinkedHashSet<>();
    private final Map<String, Consumer<String>> labels = new LinkedHashMap<>();
    private final List<String> words = new ArrayList<>();
    private Optional<Pattern> firstHost = Optional.empty();
    private Optional<FixedPort> port = Optional.empty();
    private boolean listens;
    private long filledChars;

    /// Sets a variable to what a shell makes of an expression of ours.
    PodCommand export(String name, String expression) {
        fixed.remove(name);
        exported.put(name, expression);
        return this;
    }

    /// Names variables that the worker has anyway.
    PodCommand inherit(String... names) {
        inherited.addAll(List.of(names));
        return this;
    }

    /// Makes the DNS name of the gang's first pod, with any domain, stand for its worker's address.
    PodCommand firstHost(String host) {
        firstHost =
                Optional.of(
                        Pattern.compile(
                                "(?<![\\w.-])(?<![^/]/)"
                                        + Pattern.quote(host)
                                        + "(?![\\w-])(?:\\.(?:[\\w.-]++|\\x00\\w+\\x00)++)?"));
        return this;
    }

    /// Makes a port of the file stand for the one that the node chooses.
    PodCommand listen(FixedPort number) {
        port = Optional.of(number);
        return this;
    }

    /// {@return whether that port was found in the command or its variables}
    boolean listens() {
        return listens;
    }

    private String withPort(String before, String text) {
        String changed = port.map(one -> one.replace(before, text, late("PORT"))).orElse(text);
        listens |= !changed.equals(text);
        return changed;
    }

    /// Sets a variable of the file, whose value may refer to earlier ones.
    PodCommand set(String name, String value) {
        String filled = withPort(name, filled(value));
        if (filled.contains(LATE)) {
            return export(name, shell(filled));
        }
        exported.remove(name);
        fixed.put(name, filled);
        return this;
    }

    /// Declares a label or annotation that the operator gives the pod.
    PodCommand label(String label, String value) {
        labels.put(label, name -> set(name, value));
        return this;
    }

    /// Declares one whose value is a shell expression of ours.
    PodCommand computedLabel(String label, String expression) {
        labels.put(label, name -> export(name, expression));
        return this;
    }

    /// Gives a variable the value of a label.
    ///
    /// @return false when the label was not declared
    boolean setFromLabel(String name, String label) {
        Consumer<String> setter = labels.get(label);
        if (setter != null) {
            setter.accept(name);
        }
        return setter != null;
    }

    /// Gives a variable the value of another that was set or exported.
    void copy(String from, String name) {
        set(name, "$(" + from + ")");
    }

    boolean knows(String name) {
        return fixed.containsKey(name) || exported.containsKey(name) || inherited.contains(name);
    }

    void run(List<String> command) {
        command.forEach(
                word -> words.add(withPort(words.isEmpty() ? "" : words.getLast(), filled(word))));
    }

    boolean runs() {
        return !words.isEmpty();
    }

    /// {@return the variables whose values are known now}
    Map<String, String> variables() {
        return fixed;
    }

    /// Sets `env` and `run`.
    void put(JobDraft job) {
        // A lone worker gets these variables only under a named launcher.
        if (!job.has("workers")
                && !job.has("launcher")
                && runs()
                && (inherited.contains("RANK") || script(false).contains("MASTER_ADDR"))) {
            job.put("launcher", "torchrun");
        }
        job.putPairs("env", fixed);
        if (exported.isEmpty() && words.stream().noneMatch(word -> word.contains(LATE))) {
            if (runs()) {
                job.putTexts("run", words);
            }
        } else if (runs()) {
            job.put("run", script(false));
        }
    }

    /// {@return lines for `sh` that start the command}
    ///
    /// @param allVariables whether they also set those that could stand in `env`
    String script(boolean allVariables) {
        StringBuilder script = new StringBuilder();
        if (allVariables) {
            fixed.forEach(
                    (name, value) -> script.append(exportLine(name, ShellText.quoted(value))));
        }
        exported.forEach((name, value) -> script.append(exportLine(name, value)));
        return script
                + "exec "
                + words.stream().map(PodCommand::shell).collect(Collectors.joining(" "))
                + "\n";
    }

    private static String exportLine(String name, String value) {
        return "export " + shellName(name) + "=" + value + "\n";
    }

    private static String shellName(String name) {
        if (!SHELL_NAME.matcher(name).matches()) {
            throw new ImportException(
                    "env: expected names of letters, digits and _, found " + name);
        }
        return name;
    }

    private String filled(String text) {
        if (text.contains(LATE)) {
            throw new ImportException("expected commands and variables without NUL characters");
        }
        // No reference ends after the last parenthesis; searching there would take quadratic time.
        int end = text.lastIndexOf(')') + 1;
        String expanded =
                REFERENCE
                                .matcher(text.substring(0, end))
                                .replaceAll(found -> Matcher.quoteReplacement(value(found)))
                        + text.substring(end).replace("$$", "$");
        // Host names are often composed of variables, so they are replaced last.
        return firstHost
                .map(host -> host.matcher(expanded).replaceAll(late("MASTER_ADDR")))
                .orElse(expanded);
    }

    private String value(MatchResult reference) {
        String name = reference.group(1);
        if (name == null) {
            return "$";
        }
        if (!knows(name)) {
            return reference.group();
        }
        String value = fixed.get(name);
        if (value == null) {
            return late(name);
        }
        filledChars += value.length();
        if (filledChars > MAX_FILLED_CHARS) {
            throw new ImportException(
                    "env: expected references that add at most %d characters, found more at $(%s); keep long values in files"
                            .formatted(MAX_FILLED_CHARS, name));
        }
        return value;
    }

    private static String late(String name) {
        return LATE + shellName(name) + LATE;
    }

    private static String shell(String word) {
        String[] parts = word.split(LATE, -1);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < parts.length; i++) {
            if (i % 2 == 1) {
                text.append("\"$").append(parts[i]).append('"');
            } else if (!parts[i].isEmpty() || parts.length == 1) {
                text.append(ShellText.quoted(parts[i]));
            }
        }
        return text.toString();
    }
}
