package io.stoker.protocol;

import io.stoker.model.ArrayRules;
import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ResultRules;
import io.stoker.model.VersionName;
import io.stoker.model.WorkerExit;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.ReportTrial;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.files.JobFiles;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.PartBuilder;
import io.stoker.model.result.Place;
import io.stoker.model.result.Provenance;
import io.stoker.model.search.Rung;
import io.stoker.model.search.SearchRules;
import io.stoker.model.search.TrialReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The results of jobs.
final class ResultExamples {
    private static final Place NODE = new Place(3, "");
    private static final Part.Id PART = new Part.Id(2, NODE);
    private static final Part.Seal SEAL = new Part.Seal("0a1b", 4, 5_000_000_000L);

    static final JobResult RESULT =
            JobResult.empty(
                            17,
                            JobSpec.named("a")
                                    .withEnvironment(
                                            new TreeMap<>(
                                                    Map.of(
                                                            JobFiles.UPLOAD,
                                                            "sha256:" + "0f".repeat(32)))),
                            9)
                    .withFiles(1, new Place(0, "nfs"), 0, List.of())
                    .withFiles(2, NODE, 1, List.of(new Part.Id(1, new Place(0, "nfs"))))
                    .withParts(part ->
                            Optional.of(
                                    PartBuilder.builder(part)
                                            .seal(SEAL)
                                            .build()
                                            .withPlaces(List.of(Place.STORE), "")))
                    .ended(JobState.COMPLETED)
                    .withNewRun(3, List.of())
                    .withFiles(3, NODE, 0, List.of())
                    .withParts(part ->
                            Optional.of(
                                    part.isSealed() ? part : part.withPlaces(List.of(), "full")));

    private ResultExamples() {}

    static void addCommands(long at, Map<String, Command> all) {
        all.put(
                "ReportTrial",
                new ReportTrial(
                        at,
                        17,
                        5,
                        TrialReport.of(new Rung(1, 0.5)).plus(TrialReport.ofLast(0.25))));
        all.put(
                "SubmitJob.search",
                new Command.SubmitJob(
                        at,
                        JobSpec.builder("tune")
                                .array(Optional.of(ArrayRules.parse("0-8")))
                                .search(Optional.of(new SearchRules("accuracy", true, true, 9, 7)))
                                .build(),
                        Optional.empty()));
        all.put(
                "ApplySettings",
                new ApplySettings(
                        at,
                        List.of(
                                new Command.DeleteReservation(at, "demo", "ada"),
                                new Command.DeleteQueue(at, "nlp", "ada"))));
        all.put(
                "ChangeJobs",
                new ChangeJobs(
                        at,
                        List.of(
                                new Command.CancelJob(at, 17, "ada", "typo"),
                                new Command.HoldJob(at, 18, "ada"),
                                new Command.CancelJob(at, 300, "ada", "typo"))));
        all.put("ReportFiles", new ResultCommand.ReportFiles(at, 17, 5, 1, List.of(PART)));
        all.put(
                "SealParts",
                new ResultCommand.SealParts(at, List.of(new ResultCommand.Sealed(17, PART, SEAL))));
        all.put("AddPlace", new ResultCommand.AddPlace(at, 17, PART, Place.STORE));
        all.put(
                "DropPlace",
                new ResultCommand.DropPlace(at, 17, PART, new Place(1, "nfs"), "full"));
        addNamedCommands(at, all);
    }

    private static void addNamedCommands(long at, Map<String, Command> all) {
        var name = new VersionName("ada", "llm", 2);
        var from =
                new Provenance(
                        17,
                        "train",
                        "nlp",
                        1,
                        5,
                        40,
                        "sha256:0f",
                        "c0ffee",
                        true,
                        List.of(16L),
                        List.of("bob/data:1"));
        all.put("SaveResult", new NamedResultCommand.SaveResult(at, name.withNumber(0), from));
        all.put(
                "ShareResult",
                new NamedResultCommand.ShareResult(
                        at, name.withNumber(0), List.of("bob", "queue:nlp"), true));
        all.put("DeleteResult", new NamedResultCommand.DeleteResult(at, name));
        all.put(
                "AddCopy",
                new NamedResultCommand.AddCopy(at, name, new Part.Seal("5ea1", 2, 3), Place.STORE));
        all.put("DropCopy", new NamedResultCommand.DropCopy(at, name, new Place(1, ""), "gone"));
        all.put(
                "ReportCopyProblem",
                new NamedResultCommand.ReportCopyProblem(at, name, "gone", true));
        var reads =
                InputRulesBuilder.builder(InputRules.DEFAULT)
                        .named(List.of(new InputRules.Named("base", name)))
                        .build();
        all.put(
                "SubmitJob.namedResults",
                new Command.SubmitJob(
                        at,
                        JobSpec.named("tune")
                                .withResults(new ResultRules(List.of(), 0, reads, "tuned")),
                        Optional.empty()));
        all.put("AcceptPartial", new ResultCommand.AcceptPartial(at, 17, "ada"));
        all.put("AwaitInput", new ResultCommand.AwaitInput(at, 17, 5, "node a is silent"));
        all.put(
                "ReportWorkerExited.files",
                new Command.ReportWorkerExited(at, 17, 5, 1, WorkerExit.SUCCESS, 0, 0, true));
    }
}
