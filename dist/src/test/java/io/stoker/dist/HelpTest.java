package io.stoker.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class HelpTest {
    @TempDir private Path folder;

    static Stream<List<String>> everyVerb() {
        List<List<String>> paths = new ArrayList<>();
        for (Verb verb : Verbs.all()) {
            paths.add(List.of(verb.name()));
            verb.verbs().forEach(below -> paths.add(List.of(verb.name(), below.name())));
        }
        return paths.stream();
    }

    @ParameterizedTest
    @MethodSource("everyVerb")
    void helpLeadsWithExamplesOfTheVerb(List<String> path) {
        List<String> words = new ArrayList<>(path);
        words.add("--help");

        Shell.Ran ran = new Shell(folder).run(words.toArray(String[]::new));

        assertThat(ran.code()).isZero();
        assertThat(ran.out().indexOf("Examples"))
                .isPositive()
                .isLessThan(ran.out().indexOf("Usage"));
        assertThat(ran.out()).contains("stoker " + String.join(" ", path));
    }

    @Test
    void overviewFitsOnOneScreenAndNamesRealVerbs() {
        List<String> lines = new Shell(folder).run("--help").out().lines().toList();

        assertThat(lines).hasSizeLessThanOrEqualTo(30).allMatch(line -> line.length() <= 100);
        assertThat(lines.getLast()).contains("stoker help --all");
        assertThat(lines)
                .filteredOn(line -> line.startsWith("  stoker "))
                .map(line -> line.strip().split(" ", 3)[1])
                .contains("submit", "jobs", "cancel", "login", "service")
                .isSubsetOf(Verbs.all().stream().map(Verb::name).toList());
    }

    @Test
    void helpAllNamesEveryVerbThatPeopleUse() {
        String overview = new Shell(folder).run("help", "--all").out();

        Verbs.all().stream()
                .filter(verb -> !verb.hidden())
                .forEach(verb -> assertThat(overview).contains("  " + verb.name() + " "));
        assertThat(overview).doesNotContain("  train ");
    }

    @Test
    void withoutWordsShowsOverviewAsMisuse() {
        Shell.Ran ran = new Shell(folder).run();

        assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ran.err()).contains("stoker submit job.yaml");
        assertThat(ran.out()).isEmpty();
    }

    @Test
    void bashAcceptsTheCompletionScript() throws IOException, InterruptedException {
        String script = new Shell(folder).run("completion", "bash").out();
        Path file = Files.writeString(folder.resolve("completion.bash"), script);
        Path asked =
                Files.writeString(
                        folder.resolve("ask.bash"),
                        """
                        source %s
                        compopt() { :; } # works only at a real prompt
                        timeout() { printf 'job/12\\njob/13\\njob/20\\n'; }
                        ask() {
                            COMP_WORDS=(stoker "$@") COMP_CWORD=$# COMP_LINE="stoker $*"
                            _stoker_names
                            echo "${COMPREPLY[@]}"
                        }
                        ask su; ask jobs --qu; ask queue create --quo; ask logs 1
                        ask tokens --js; ask service se; ask gpu l; ask job li; ask job list --qu; ask job 1
                        """
                                .formatted(file));

        Process bash =
                new ProcessBuilder("bash", asked.toString()).redirectErrorStream(true).start();
        String said =
                new String(
                        bash.getInputStream().readAllBytes(),
                        java.nio.charset.StandardCharsets.UTF_8);

        assertThat(bash.waitFor(10, TimeUnit.SECONDS)).isTrue();
        assertThat(said)
                .isEqualTo(
                        "submit\n--queue\n--quota\n12 13\n--json\nset\nlist\nlist\n--queue\n12 13\n");
    }

    @Test
    void offersCompletionForOtherShells() {
        assertThat(new Shell(folder).run("completion", "zsh").out())
                .startsWith("#compdef stoker")
                .contains("_picocli_stoker_submit");
        assertThat(new Shell(folder).run("completion", "fish").out())
                .contains("-a submit")
                .contains("-l queue")
                .contains("from service' -a set");
        assertThat(new Shell(folder).run("completion", "fihs").err())
                .contains("did you mean fish?");
    }
}
