package io.stoker.rules;

import io.stoker.cli.config.Setting;
import io.stoker.spec.sbatch.Fate;
import io.stoker.spec.sbatch.SbatchOption;
import io.stoker.spec.sbatch.SbatchOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Pages of `docs/reference` that are made from the code, so that they cannot drift from it.
final class ReferencePages {

    static final String MADE =
            "<!-- Made from the code: mvn -pl tests/rules -am test -Dtest=ReferencePagesTest"
                    + " -Dsurefire.failIfNoSpecifiedTests=false -Dstoker.docs.write=true -->";

    private ReferencePages() {}

    /// {@return the page of all settings}
    static String settings() {
        List<String> lines = new ArrayList<>();
        lines.add("# Settings");
        lines.add("");
        lines.add(MADE);
        lines.add("");
        lines.add(
                "A setting's value comes from the first of these that has one: flag, environment variable, the file");
        lines.add(
                "given by `--config FILE` (or `STOKER_CONFIG`), `./stoker.yaml`, `$XDG_CONFIG_HOME/stoker/config.yaml`,");
        lines.add(
                "the built-in value. `stoker config show --origin` prints each value and where it came from. An unknown key");
        lines.add(
                "in a file is an error with a suggestion. Each verb takes the flags that concern it; see `stoker VERB --help`.");
        lines.add("");
        lines.add(
                "Flag and variable follow from the key: `policy.backfillDepth` is `--policy-backfill-depth` and `STOKER_POLICY_BACKFILL_DEPTH`.");
        lines.add("`--node-name` may be written as `--name`.");
        lines.add("");
        lines.add("| key in a file | built-in | meaning |");
        lines.add("| --- | --- | --- |");
        for (Setting setting : Setting.values()) {
            String builtIn = setting.builtIn().isEmpty() ? "" : "`" + setting.builtIn() + "`";
            String usual = "STOKER" + setting.flag().replaceAll("-+", "_").toUpperCase(Locale.ROOT);
            String variable =
                    setting.variable().equals(usual)
                            ? ""
                            : ". Its variable is `" + setting.variable() + "`";
            lines.add(
                    "| `%s` | %s | %s |"
                            .formatted(setting.key(), builtIn, cell(setting.meaning()) + variable));
        }
        return String.join("\n", lines) + "\n";
    }

    /// {@return the page of `sbatch`'s options}
    static String sbatch() {
        List<String> lines = new ArrayList<>();
        lines.add("# Options of `sbatch`");
        lines.add("");
        lines.add(MADE);
        lines.add("");
        lines.add(
                "These options stand in a [script's](../jobs/from-slurm-and-others.md) `#SBATCH` lines, or on the command line of `sbatch`.");
        for (Fate fate : Fate.values()) {
            lines.add("");
            lines.add("## " + heading(fate));
            lines.add("");
            lines.add(
                    "| option (variable) | "
                            + (fate == Fate.REFUSED ? "instead" : "meaning")
                            + " |");
            lines.add("| --- | --- |");
            SbatchOptions.all().stream()
                    .filter(option -> option.fate() == fate)
                    .collect(
                            Collectors.groupingBy(
                                    ReferencePages::meaning,
                                    LinkedHashMap::new,
                                    Collectors.toList()))
                    .forEach((meaning, options) ->
                            lines.add(
                                    "| %s | %s |"
                                            .formatted(
                                                    options.stream()
                                                            .map(ReferencePages::spellings)
                                                            .collect(Collectors.joining(", ")),
                                                    cell(meaning))));
        }
        return String.join("\n", lines) + "\n";
    }

    private static String meaning(SbatchOption option) {
        return option.fate() == Fate.MAPPED && option.name().contains("container-")
                ? "the script and its steps [run in a container](../jobs/container-steps.md#options)"
                : option.becomes();
    }

    private static String spellings(SbatchOption option) {
        String variable = option.variable().isEmpty() ? "" : " (`" + option.variable() + "`)";
        return "`" + option.usage() + "`" + variable;
    }

    private static String heading(Fate fate) {
        return switch (fate) {
            case MAPPED -> "Mapped: they become a key of the job file, or do the same";
            case APPROXIMATED -> "Approximated: the nearest thing is asked for";
            case IGNORED -> "Ignored: they change nothing here";
            case REFUSED -> "Refused, or left out with `--lenient`";
        };
    }

    private static String cell(String text) {
        return text.replace("|", "\\|");
    }
}
