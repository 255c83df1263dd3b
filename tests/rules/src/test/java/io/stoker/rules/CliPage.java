package io.stoker.rules;

import io.stoker.cli.config.Setting;
import io.stoker.cli.core.Alias;
import io.stoker.cli.core.Verb;
import io.stoker.dist.Verbs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The reference page of the command line. It explains each option once: on the page of settings,
/// under "Common options", or under the first verb that takes it.
final class CliPage {
    private static final int MIN_VERBS_OF_COMMON_OPTION = 10;

    /// A shorter list of options is easier to read than its difference from another.
    private static final int MIN_ABBREVIATED_OPTIONS = 10;

    /// A shorter explanation of an argument is repeated instead of linked to.
    private static final int MIN_LINKED_CHARS = 45;

    private static final String COMMON = "[Common](#common-options)";
    private static final String SETTINGS = "[Settings](settings.md)";
    private static final Set<String> USUAL = Set.of("`--output`", "`--server`", "`--config`");

    private static final String HEAD =
            """
            # The command line

            %s

            Data goes to standard output, messages to standard error. The exit codes are 0 for success, 1 failure,
            2 wrong usage or a wrong file, 3 not found, 4 not possible in this state, 5 not allowed, 6 no controller
            answers, 7 accepted but cannot be scheduled, 8 ended without success (under `--wait`). `run` and `--wait`
            pass a job's own code through. After Ctrl-C the code is 130, and the results so far have been written.
            `run` exits with 141 when its output is closed.
            `stoker VERB --help` has further examples.

            ## Common options\
            """;

    private record Command(String path, Verb verb, CommandSpec spec) {}

    private final List<String> lines = new ArrayList<>();

    /// For the list item of each option, the commands that take it.
    private final Map<String, List<String>> takenBy = new LinkedHashMap<>();

    /// For each link to an explanation, the names of all options that are explained there.
    private final Map<String, List<String>> explained = new LinkedHashMap<>();

    /// The other spellings of each command.
    private final Map<String, List<String>> aliases = new LinkedHashMap<>();

    /// The first command with each help text.
    private final Map<List<Object>, String> firstWithHelp = new LinkedHashMap<>();

    private final Map<String, String> firstWithArgument = new LinkedHashMap<>();

    private CliPage() {}

    static String text() {
        CliPage page = new CliPage();
        Alias.ALL.forEach(one -> page.addAlias(one.typed(), one.meaning()));
        page.explained.put(
                SETTINGS,
                Arrays.stream(Setting.values()).map(one -> "`" + one.flag() + "`").toList());
        Map<Verb.Group, List<Command>> groups = new LinkedHashMap<>();
        for (Verb.Group group : Verb.Group.values()) {
            groups.put(
                    group,
                    Verbs.all().stream()
                            .filter(verb -> verb.group() == group && !verb.hidden())
                            .flatMap(verb -> commands("stoker", verb))
                            .filter(page::register)
                            .toList());
        }
        groups.values().forEach(commands -> commands.forEach(page::countOptions));
        page.lines.add(HEAD.formatted(ReferencePages.MADE));
        page.commonOptions();
        page.aliases();
        groups.forEach((group, commands) -> {
            page.paragraph("## " + group.title());
            commands.forEach(page::describe);
        });
        return String.join("\n", page.lines) + "\n";
    }

    private static Stream<Command> commands(String parent, Verb verb) {
        String path = parent + " " + verb.name();
        CommandSpec spec = CommandSpec.create();
        verb.declare(spec);
        return Stream.concat(
                Stream.of(new Command(path, verb, spec)),
                verb.verbs().stream().flatMap(below -> commands(path, below)));
    }

    /// {@return whether the command is new} One with the help of an earlier command is its alias.
    private boolean register(Command command) {
        List<Object> help =
                List.of(
                        command.verb().summary(),
                        command.verb().examples(),
                        command.spec().options().stream().map(CliPage::item).toList());
        String first = firstWithHelp.putIfAbsent(help, command.path());
        if (first != null) {
            addAlias(command.path(), first);
        }
        return first == null;
    }

    private void addAlias(String typed, String meaning) {
        aliases.computeIfAbsent(code(meaning), _ -> new ArrayList<>()).add(code(typed));
    }

    private static String code(String path) {
        return "`" + path.replace("stoker ", "") + "`";
    }

    private void countOptions(Command command) {
        for (OptionSpec option : command.spec().options()) {
            if (!isSetting(option)) {
                takenBy.computeIfAbsent(item(option), _ -> new ArrayList<>()).add(command.path());
            }
        }
    }

    /// Options that the same verbs take form a set, which a verb names by its first option.
    private void commonOptions() {
        paragraph(
                "A verb takes `--output`, `--server` and `--config`, unless its line \"Common\" names the ones that it takes.");
        lines.add("With each option, it also takes those indented below it.\n");
        takenBy.keySet().stream()
                .filter(this::isCommon)
                .forEach(item -> lines.add(isImplied(item) ? "  " + item : item));
    }

    private void aliases() {
        paragraph("## Aliases");
        paragraph(
                "`stoker NOUN NAME` shows one item, and `stoker NOUN delete NAME` removes it. Write `show` before a name that is also a verb.\nAn alias takes the options of the command that it stands for.");
        paragraph("| alias | command |\n| --- | --- |");
        aliases.forEach((command, names) ->
                lines.add("| %s | %s |".formatted(String.join(", ", names), command)));
    }

    private boolean isImplied(String item) {
        List<String> common = takenBy.keySet().stream().filter(this::isCommon).toList();
        int index = common.indexOf(item);
        return index > 0 && verbsWith(common.get(index - 1)).equals(verbsWith(item));
    }

    private List<String> verbsWith(String item) {
        return takenBy.getOrDefault(item, List.of());
    }

    private void describe(Command command) {
        List<String> examples = examples(command);
        String summary = command.verb().summary().toLowerCase(Locale.ROOT);
        if (examples.isEmpty()
                && command.spec().args().isEmpty()
                && command.verb().verbs().stream().map(Verb::name).anyMatch(summary::contains)) {
            // Its summary would only repeat the verbs below it.
            return;
        }
        paragraph("### " + command.path());
        paragraph(command.verb().summary());
        if (!examples.isEmpty()) {
            paragraph("```\n" + String.join("\n", examples) + "\n```");
        }
        List<String> items = new ArrayList<>();
        for (ArgSpec positional : command.spec().positionalParameters()) {
            String item = item(positional.paramLabel(), positional);
            String first = firstWithArgument.putIfAbsent(item, command.path());
            items.add(
                    first == null || item.length() < MIN_LINKED_CHARS
                            ? item
                            : "- `%s`: %s.".formatted(positional.paramLabel(), link(first)));
        }
        Map<String, List<String>> elsewhere = new LinkedHashMap<>();
        for (OptionSpec option : command.spec().options()) {
            String link = explainedAt(option);
            if (link.equals(link(command.path()))) {
                items.add(item(option));
                explained.computeIfAbsent(link, _ -> new ArrayList<>()).add(name(option));
            } else if (!isImplied(item(option))) {
                elsewhere.computeIfAbsent(link, _ -> new ArrayList<>()).add(name(option));
            }
        }
        list(items);
        if (command.verb().verbs().isEmpty()) {
            elsewhere.putIfAbsent(COMMON, List.of("none"));
        }
        elsewhere.forEach((link, names) -> {
            if (!link.equals(COMMON) || !USUAL.equals(Set.copyOf(names))) {
                paragraph(link + ": " + abbreviated(link, names));
            }
        });
    }

    /// {@return the examples that show more than the heading with a name and listed options, and
    /// one that combines options}
    private static List<String> examples(Command command) {
        String plain =
                Pattern.quote(command.path())
                        + "( \\w[\\w./-]*)?( \\d+)*( --?\\w[\\w-]*( [\\w./:,%=-]+)?)*";
        List<String> below =
                command.verb().verbs().stream()
                        .map(verb -> command.path() + " " + verb.name())
                        .toList();
        List<String> own =
                command.verb().examples().stream()
                        .filter(one -> below.stream().noneMatch(one::startsWith))
                        .toList();
        List<String> combination =
                own.stream()
                        .filter(one -> one.matches(plain) && one.matches(".* --.* --.*"))
                        .limit(1)
                        .toList();
        return own.stream()
                .filter(one -> !one.matches(plain) || combination.contains(one))
                .toList();
    }

    /// {@return the names, or those that are missing where that list is shorter}
    private String abbreviated(String link, List<String> names) {
        List<String> missing = new ArrayList<>(explained.getOrDefault(link, List.of()));
        missing.removeAll(names);
        if (names.size() < MIN_ABBREVIATED_OPTIONS || missing.size() >= names.size()) {
            return String.join(", ", names);
        }
        return missing.isEmpty()
                ? "all options"
                : "all options except " + String.join(", ", missing);
    }

    private static String name(OptionSpec option) {
        return "`" + option.longestName() + "`";
    }

    private String explainedAt(OptionSpec option) {
        if (isSetting(option)) {
            return SETTINGS;
        }
        return isCommon(item(option)) ? COMMON : link(verbsWith(item(option)).getFirst());
    }

    private boolean isCommon(String item) {
        return verbsWith(item).size() >= MIN_VERBS_OF_COMMON_OPTION;
    }

    private static boolean isSetting(OptionSpec option) {
        return Arrays.stream(Setting.values())
                .filter(setting -> List.of(option.names()).contains(setting.flag()))
                .anyMatch(setting -> meaning(option).startsWith(setting.meaning()));
    }

    private static String link(String path) {
        return "As for [%s](#%s)".formatted(path.replace("stoker ", ""), path.replace(' ', '-'));
    }

    private static String item(OptionSpec option) {
        String label = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        return item(String.join(", ", option.names()) + label, option);
    }

    private static String item(String usage, ArgSpec argument) {
        return "- `%s`: %s".formatted(usage, meaning(argument));
    }

    private static String meaning(ArgSpec argument) {
        return String.join(" ", argument.description());
    }

    private void list(List<String> items) {
        if (!items.isEmpty()) {
            paragraph(String.join("\n", items));
        }
    }

    private void paragraph(String text) {
        lines.addAll(List.of("", text));
    }
}
