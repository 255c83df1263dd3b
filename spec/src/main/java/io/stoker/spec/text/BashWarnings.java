package io.stoker.spec.text;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.Matrix;
import io.stoker.model.feature.SetupCommand;
import io.stoker.spec.text.ShellWords.Word;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds where bash gives a job's shell text another result than `sh`, without an error.
public final class BashWarnings {
    private static final int MAX_WARNINGS = 5;

    private static final Set<String> OWN_VARIABLES =
            Set.of(
                    "BASHPID",
                    "DIRSTACK",
                    "EPOCHREALTIME",
                    "EPOCHSECONDS",
                    "EUID",
                    "FUNCNAME",
                    "GROUPS",
                    "HISTCMD",
                    "LINENO",
                    "PIPESTATUS",
                    "PPID",
                    "RANDOM",
                    "SECONDS",
                    "SRANDOM",
                    "UID");

    /// These do in bash what their writer expects.
    private static final Set<String> USUAL_ASSIGNMENTS = Set.of("SECONDS=0", "UID=$");

    private static final Set<String> KEYWORDS =
            Set.of("!", "{", "do", "elif", "else", "if", "then", "time", "until", "while");

    private static final Set<String> SETTERS =
            Set.of("declare", "export", "local", "read", "readonly");

    private static final Pattern ASSIGNMENT = Pattern.compile("[A-Za-z_]\\w*+=.*", Pattern.DOTALL);
    private static final Pattern INNER_BRACES = Pattern.compile("\\{([^{}]*+)}");
    private static final Pattern RANGE =
            Pattern.compile("(-?\\d++|[a-zA-Z])\\.\\.(-?\\d++|[a-zA-Z])(\\.\\.\\d++)?");

    /// The worker tries these commands beforehand, but cannot run a substitution twice.
    private static final Pattern UNCHECKED_BUILTIN =
            Pattern.compile(
                    "(?m)(?:^|[;&|({]|\\b(?:if|then|else|do) ) *+(break|continue|shift|unset|set [-+]o) ++\"?(?:`|\\$\\((?!\\())");

    private BashWarnings() {}

    public static List<String> of(JobSpec job) {
        Map<String, String> texts = texts(job);
        List<String> warnings = new ArrayList<>();
        texts.forEach((key, text) ->
                ShellWords.commands(text).forEach(words -> check(key, words, warnings)));
        texts.forEach((key, text) -> uncheckedBuiltin(key, text).ifPresent(warnings::add));
        if (!texts.isEmpty()) {
            job.environment().keySet().stream()
                    .filter(OWN_VARIABLES::contains)
                    .forEach(name -> warnings.add(variable("env", name)));
            Matrix.of(job).stream()
                    .flatMap(matrix -> matrix.lists().keySet().stream())
                    .filter(OWN_VARIABLES::contains)
                    .forEach(name -> warnings.add(variable("matrix", name)));
        }
        return warnings.stream().distinct().limit(MAX_WARNINGS).toList();
    }

    /// {@return by their keys, the texts whose first line does not choose a shell}
    private static Map<String, String> texts(JobSpec job) {
        Map<String, String> texts = new LinkedHashMap<>();
        SetupCommand.of(job).ifPresent(text -> texts.put("setup", text));
        if (job.workload() instanceof Workload.Script script) {
            texts.put("run", script.text());
        } else if (job.workload() instanceof Workload.Exec(List<String> argv)
                && argv.getFirst().equals(JobFeature.MAP_PROGRAM)) {
            int at = argv.indexOf("/bin/sh");
            if (at > 0 && at + 2 < argv.size() && argv.get(at + 1).equals("-c")) {
                texts.put("run", argv.get(at + 2));
            }
        }
        texts.values().removeIf(text -> text.startsWith("#!"));
        return texts;
    }

    private static void check(String key, List<Word> command, List<String> warnings) {
        List<Word> all =
                command.stream().dropWhile(word -> KEYWORDS.contains(word.bare())).toList();
        List<Word> words =
                all.stream().dropWhile(word -> ASSIGNMENT.matcher(word.bare()).matches()).toList();
        String program = words.isEmpty() ? "" : words.getFirst().bare();
        long setWords = SETTERS.contains(program) ? words.size() : program.equals("for") ? 2 : 0;
        Stream.concat(all.stream().limit(all.size() - words.size()), words.stream().limit(setWords))
                .filter(word -> !USUAL_ASSIGNMENTS.contains(word.text()))
                .map(word -> word.bare().split("=", 2)[0])
                .filter(OWN_VARIABLES::contains)
                .forEach(name -> warnings.add(variable(key, name)));
        if (!program.equals("[[") && !program.equals("case")) {
            words.stream()
                    .filter(word -> splitsByAccident(word.bare(), program.equals("for")))
                    .forEach(word ->
                            warnings.add(
                                    "%s: bash expands the braces of %.80s into several words; quote it, or make #!/bin/bash the first line if you want that"
                                            .formatted(key, word.text())));
        }
    }

    private static Optional<String> uncheckedBuiltin(String key, String text) {
        boolean unsetCanFail = text.contains("readonly");
        return UNCHECKED_BUILTIN
                .matcher(ShellWords.masked(text))
                .results()
                .map(found -> found.group(1))
                .filter(name -> unsetCanFail || !name.equals("unset"))
                .findFirst()
                .map(name ->
                        "%s: bash may go on where `%s` refuses the output of a command, and sh would end; put that output into a variable first"
                                .formatted(key, name));
    }

    /// The words of a loop, paths such as `out/{a,b}` and plain ranges are meant for bash.
    private static boolean splitsByAccident(String word, boolean inLoop) {
        boolean range =
                INNER_BRACES
                        .matcher(word)
                        .results()
                        .anyMatch(one -> RANGE.matcher(one.group(1)).matches());
        boolean list = hasCommaInBraces(word.substring(0, word.lastIndexOf('}') + 1));
        if (word.contains("=") || list && word.indexOf(':', word.indexOf('{')) > 0) {
            return list || range;
        }
        String outside = INNER_BRACES.matcher(word).replaceAll("");
        return list && !inLoop && !outside.contains("/") && !outside.contains(".");
    }

    private static boolean hasCommaInBraces(String word) {
        int depth = 0;
        for (char next : word.toCharArray()) {
            if (next == ',' && depth > 0) {
                return true;
            }
            depth = Math.max(0, depth + (next == '{' ? 1 : next == '}' ? -1 : 0));
        }
        return false;
    }

    private static String variable(String key, String name) {
        return "%s: bash has a variable %s of its own, and may change or ignore the job's value; rename it, or make #!/bin/sh the first line of the text"
                .formatted(key, name);
    }
}
