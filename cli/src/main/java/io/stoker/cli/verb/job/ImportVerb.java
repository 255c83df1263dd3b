package io.stoker.cli.verb.job;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.model.edge.FileModes;
import io.stoker.model.text.Plural;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import io.stoker.spec.foreign.ForeignSystem;
import io.stoker.spec.foreign.ImportException;
import io.stoker.spec.foreign.Imported;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.jobfile.ServiceFile;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.json.YamlWriter;
import io.stoker.spec.sbatch.Fate;
import io.stoker.spec.sbatch.Note;
import io.stoker.spec.sbatch.SlurmScript;
import io.stoker.spec.site.SlurmSite;
import io.stoker.spec.workflow.WorkflowFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker import`: prints a job file made of another system's.
public final class ImportVerb extends NamedVerb {
    private static final String SLURM = "slurm";
    private static final String SITE = "slurm-site";
    private static final int MAX_SHOWN = 200;

    public ImportVerb() {
        super(
                "import",
                Group.JOBS,
                "Convert a Slurm, SkyPilot, Kubernetes, TorchX or Ray job to a job file, or a Slurm site to settings and queues.",
                List.of(
                        "stoker import slurm train.sh > train.yaml",
                        "stoker import slurm-site /etc/slurm --out site",
                        "stoker import skypilot task.yaml",
                        "stoker import k8s job.yaml   # Job, CronJob, Pod, JobSet, PyTorchJob, TrainJob, RayJob, Volcano, Deployment",
                        "torchx run --dryrun dist.ddp -j 2x8 --script train.py 2>&1 | stoker import torchx -",
                        "stoker import ray rayjob.yaml | stoker submit -"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "SYSTEM FILE",
                "slurm, skypilot, k8s, torchx or ray, and a file of it; - reads standard input. Or slurm-site and a folder.");
        Options.text(spec, "FOLDER", "For slurm-site: a new folder for the results.", "--out");
        Options.text(
                spec,
                "KEYS",
                "Leave these keys out: " + String.join(", ", Imported.OPTIONAL_KEYS) + ".",
                "--without");
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.size() != 2) {
            throw CliFailure.usage(
                    "expected a system and a file, such as `stoker import slurm train.sh`, found "
                            + (words.isEmpty() ? "neither" : String.join(" ", words)));
        }
        if (words.getFirst().equals(SITE) != arguments.has("--out")) {
            throw CliFailure.usage(
                    "--out: expected with slurm-site alone, as in `stoker import slurm-site /etc/slurm --out site`");
        }
        return words.getFirst().equals(SITE)
                ? site(
                        session.path(words.get(1)),
                        session.path(arguments.text("--out").orElseThrow()),
                        session)
                : job(words, arguments, session);
    }

    private static int site(Path folder, Path out, Session session) {
        try {
            SlurmSite site = SlurmSite.read(folder);
            Files.createDirectories(out);
            try (Stream<Path> present = Files.list(out)) {
                if (present.findAny().isPresent()) {
                    throw CliFailure.usage(
                            "--out: expected a new or empty folder, found files in " + out);
                }
            }
            Files.createDirectory(out.resolve("agents"));
            for (Map.Entry<String, String> file : site.files().entrySet()) {
                Files.writeString(out.resolve(file.getKey()), file.getValue());
            }
            FileModes.set(out.resolve(SlurmSite.SCRIPT), 0755);
            site.leftOut().stream().limit(MAX_SHOWN).forEach(session::say);
            session.out()
                    .printf(
                            "Wrote %s: agents/ for %s, %s for %s, experiment.yaml, and %s with %s.%n",
                            out,
                            Plural.of(site.nodes(), "node"),
                            SlurmSite.SCRIPT,
                            Plural.of(site.queues(), "queue"),
                            SlurmSite.LEFT_OUT,
                            Plural.of(site.leftOut().size(), "line"));
            return ExitCode.OK;
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()).replaceAll("\\p{Cc}", "?"));
        } catch (IOException failed) {
            throw CliFailure.usage("cannot import %s into %s: %s".formatted(folder, out, failed));
        }
    }

    private static int job(List<String> words, Arguments arguments, Session session) {
        List<String> without =
                arguments.text("--without").map(keys -> List.of(keys.split(","))).orElse(List.of());
        if (!Imported.OPTIONAL_KEYS.containsAll(without)) {
            throw CliFailure.usage(
                    "--without: expected some of %s, found %s"
                            .formatted(
                                    String.join(",", Imported.OPTIONAL_KEYS),
                                    String.join(",", without)));
        }
        SubmittedFile file = SubmittedFile.read(words.get(1), session);
        Imported imported = read(words.getFirst(), file, session);
        ScriptNotes.lists(
                imported.notes(),
                List.of(Fate.APPROXIMATED, Fate.IGNORED, Fate.REFUSED),
                session.out());
        session.out().print(YamlWriter.write(imported.without(without)));
        session.out().flush();
        List<String> toDo = new ArrayList<>();
        for (Note note : imported.notes()) {
            if (note.warns() && !words.getFirst().equals(SLURM)) {
                toDo.add(note.what() + ": " + note.becomes());
            } else if (note.fate() != Fate.MAPPED) {
                String fate = note.fate() == Fate.REFUSED ? "left out" : note.fate().word();
                session.say(
                        "%s: %s: %s %s: %s"
                                .formatted(
                                        file.name(),
                                        note.origin(),
                                        fate,
                                        note.what(),
                                        note.becomes()));
            }
        }
        // The folder of `upload` gets its id at the submission.
        String checked =
                YamlWriter.write(
                        imported.without(
                                Stream.concat(without.stream(), Stream.of("upload")).toList()));
        FileProblem.brief(problems(checked))
                .forEach(problem -> toDo.add(problem.field() + ": " + problem.message()));
        toDo.forEach(line -> session.say(session.errInk().yellow("to do: ") + line));
        return toDo.isEmpty() ? ExitCode.OK : ExitCode.USAGE;
    }

    private static Imported read(String system, SubmittedFile file, Session session) {
        if (system.equals(SLURM)) {
            SlurmScript.Job job =
                    file.script(
                            List.of(), List.of(), "", Map.of(), session.workingDirectory(), true);
            return new Imported(TreeJson.of(job.file()), job.notes());
        }
        for (ForeignSystem known : ForeignSystem.values()) {
            if (known.word().equals(system)) {
                try {
                    return known.read(file.text(), session.workingDirectory(), session.home());
                } catch (ImportException wrong) {
                    throw CliFailure.usage(file.name() + ": " + wrong.getMessage());
                }
            }
        }
        List<String> all = new ArrayList<>(List.of(SLURM, SITE));
        Arrays.stream(ForeignSystem.values()).map(ForeignSystem::word).forEach(all::add);
        throw CliFailure.usage(
                "expected one of %s, found %s%s"
                        .formatted(String.join(", ", all), system, Suggestions.hint(system, all)));
    }

    /// {@return what a person must still write or mend}
    private static List<FileProblem> problems(String yaml) {
        try {
            Tree tree = Trees.read(yaml, Format.YAML);
            JobFile.Defaults defaults = new JobFile.Defaults(System.currentTimeMillis(), "unknown");
            if (ServiceFile.isService(tree)) {
                List<FileProblem> problems = new ArrayList<>();
                ServiceFile.parse(tree, defaults, problems);
                return problems;
            }
            if (WorkflowFile.isWorkflow(tree)) {
                return WorkflowFile.parse(tree, defaults) instanceof WorkflowFile.Refused refused
                        ? refused.problems()
                        : List.of();
            }
            return JobFile.parse(tree, defaults) instanceof JobFile.Refused refused
                    ? refused.problems()
                    : List.of();
        } catch (MalformedException ownMistake) {
            return List.of(ownMistake.problem());
        }
    }
}
