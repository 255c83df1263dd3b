package io.stoker.protocol;

import io.stoker.model.CheckpointRules;
import io.stoker.model.DependencyRules;
import io.stoker.model.ElasticRules;
import io.stoker.model.FailureRules;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobSpecBuilder;
import io.stoker.model.LaunchRules;
import io.stoker.model.LogRules;
import io.stoker.model.OutputRules;
import io.stoker.model.PreemptionRules;
import io.stoker.model.ResultRules;
import io.stoker.model.Role;
import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.Level;
import io.stoker.protocol.proto.DependencyCondition;
import io.stoker.protocol.proto.DependencyKind;
import io.stoker.protocol.proto.RoleProgram;
import io.stoker.protocol.result.NamedResultCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The rules that most jobs leave out, both ways. Rules that say nothing are not written, so a job
/// without them has the same bytes as before they existed.
final class RulesCodec {

    private RulesCodec() {}

    static void encode(JobSpec spec, io.stoker.protocol.proto.JobSpec.Builder message) {
        for (Role role : spec.roles()) {
            message.addRoles(
                    io.stoker.protocol.proto.Role.newBuilder()
                            .setName(role.name())
                            .setWorkers(role.workers())
                            .setWorker(WordsCodec.encode(role.worker())));
        }
        spec.programs().forEach(program -> message.addPrograms(encode(program)));
        if (!spec.topology().isNone()) {
            message.setTopology(encode(spec.topology()));
        }
        if (!spec.elastic().equals(ElasticRules.NONE)) {
            message.setElastic(
                    io.stoker.protocol.proto.ElasticRules.newBuilder()
                            .setMinWorkers(spec.elastic().minWorkers())
                            .setMaxWorkers(spec.elastic().maxWorkers())
                            .setStep(spec.elastic().step())
                            .setPauseMillis(spec.elastic().pauseMillis())
                            .setWantedWorkers(spec.elastic().wantedWorkers()));
        }
        if (!spec.checkpoint().equals(CheckpointRules.NONE)) {
            message.setCheckpoint(
                    io.stoker.protocol.proto.CheckpointRules.newBuilder()
                            .setResumes(spec.checkpoint().resumes())
                            .setOnNotice(spec.checkpoint().onNotice())
                            .setEveryMillis(spec.checkpoint().everyMillis())
                            .setRestartMillis(spec.checkpoint().restartMillis())
                            .setPath(spec.checkpoint().path()));
        }
        if (!spec.preemption().equals(PreemptionRules.DEFAULT)) {
            message.setPreemption(
                    io.stoker.protocol.proto.PreemptionRules.newBuilder()
                            .setPreemptible(spec.preemption().preemptible())
                            .setMinRunMillis(spec.preemption().minRunMillis()));
        }
        spec.array().ifPresent(array -> message.setArray(ArrayCodec.encode(array)));
        if (!spec.dependencies().equals(DependencyRules.NONE)) {
            message.setDependencies(encode(spec.dependencies()));
        }
        spec.task().ifPresent(task -> message.setTask(ArrayCodec.encode(task)));
        if (!spec.launch().equals(LaunchRules.DEFAULT)) {
            message.setLaunch(encode(spec.launch()));
        }
        message.addAllInputs(spec.inputs());
        if (!spec.failures().equals(FailureRules.NONE)) {
            message.setFailures(FailureCodec.encode(spec.failures()));
        }
        if (!spec.logs().equals(LogRules.DEFAULT)) {
            message.setLogs(
                    io.stoker.protocol.proto.LogRules.newBuilder()
                            .setProgressPattern(spec.logs().progressPattern())
                            .setKeepMillis(spec.logs().keepMillis()));
        }
        if (!spec.results().equals(ResultRules.NONE)) {
            message.setResults(
                    io.stoker.protocol.proto.ResultRules.newBuilder()
                            .addAllPromised(spec.results().promised())
                            .setKeepMillis(spec.results().keepMillis())
                            .setNoInputs(InputRules.of(spec).none())
                            .addAllOptionalInputs(InputRules.of(spec).optional())
                            .addAllInputsByIndex(InputRules.of(spec).byIndex())
                            .setAwaitedInput(InputRules.of(spec).awaited())
                            .setName(spec.results().name())
                            .addAllKeyedInputs(
                                    InputRules.of(spec).keyed().stream()
                                            .map(WorkflowCodec::encode)
                                            .toList())
                            .addAllNamedInputs(
                                    InputRules.of(spec).named().stream()
                                            .map(NamedResultCodec::encode)
                                            .toList()));
        }
        if (!spec.output().equals(OutputRules.NONE)) {
            message.setOutput(
                    io.stoker.protocol.proto.OutputRules.newBuilder()
                            .setFile(spec.output().file())
                            .setAppend(spec.output().append()));
        }
    }

    static void decode(io.stoker.protocol.proto.JobSpec message, JobSpecBuilder spec)
            throws MalformedException {
        List<Role> roles = new ArrayList<>(message.getRolesCount());
        for (io.stoker.protocol.proto.Role role : message.getRolesList()) {
            roles.add(
                    new Role(
                            role.getName(),
                            role.getWorkers(),
                            WordsCodec.decode(role.getWorker())));
        }
        spec.roles(roles);
        List<Role.Program> programs = new ArrayList<>(message.getProgramsCount());
        for (RoleProgram program : message.getProgramsList()) {
            programs.add(decode(program));
        }
        spec.programs(programs);
        if (message.hasTopology()) {
            spec.topology(decode(message.getTopology()));
        }
        if (message.hasElastic()) {
            var elastic = message.getElastic();
            spec.elastic(
                    new ElasticRules(
                            elastic.getMinWorkers(),
                            elastic.getMaxWorkers(),
                            elastic.getStep(),
                            elastic.getPauseMillis(),
                            elastic.getWantedWorkers()));
        }
        if (message.hasCheckpoint()) {
            var checkpoint = message.getCheckpoint();
            spec.checkpoint(
                    new CheckpointRules(
                            checkpoint.getResumes(),
                            checkpoint.getOnNotice(),
                            checkpoint.getEveryMillis(),
                            checkpoint.getRestartMillis(),
                            checkpoint.getPath()));
        }
        if (message.hasPreemption()) {
            var preemption = message.getPreemption();
            spec.preemption(
                    new PreemptionRules(preemption.getPreemptible(), preemption.getMinRunMillis()));
        }
        if (message.hasArray()) {
            spec.array(Optional.of(ArrayCodec.decode(message.getArray())));
        }
        if (message.hasDependencies()) {
            spec.dependencies(decode(message.getDependencies()));
        }
        if (message.hasTask()) {
            spec.task(Optional.of(ArrayCodec.decode(message.getTask())));
        }
        if (message.hasLaunch()) {
            spec.launch(decode(message.getLaunch()));
        }
        spec.inputs(message.getInputsList());
        if (message.hasFailures()) {
            spec.failures(FailureCodec.decode(message.getFailures()));
        }
        if (message.hasLogs()) {
            var logs = message.getLogs();
            spec.logs(new LogRules(logs.getProgressPattern(), logs.getKeepMillis()));
        }
        if (message.hasResults()) {
            var results = message.getResults();
            spec.results(
                    new ResultRules(
                            results.getPromisedList(),
                            results.getKeepMillis(),
                            new InputRules(
                                    results.getNoInputs(),
                                    results.getOptionalInputsList(),
                                    results.getInputsByIndexList(),
                                    results.getAwaitedInput(),
                                    results.getNamedInputsList().stream()
                                            .map(NamedResultCodec::decode)
                                            .toList(),
                                    results.getKeyedInputsList().stream()
                                            .map(one ->
                                                    new InputRules.Keyed(
                                                            one.getKey(), one.getPlace()))
                                            .toList()),
                            results.getName()));
        }
        if (message.hasOutput()) {
            spec.output(
                    new OutputRules(
                            message.getOutput().getFile(), message.getOutput().getAppend()));
        }
    }

    private static io.stoker.protocol.proto.Launcher encode(LaunchRules.Launcher launcher) {
        return switch (launcher) {
            case TORCHRUN -> io.stoker.protocol.proto.Launcher.LAUNCHER_TORCHRUN;
            case RANKS -> io.stoker.protocol.proto.Launcher.LAUNCHER_RANKS;
            case BATCH -> io.stoker.protocol.proto.Launcher.LAUNCHER_BATCH;
            case EXEC -> io.stoker.protocol.proto.Launcher.LAUNCHER_EXEC;
        };
    }

    private static LaunchRules.Launcher decode(io.stoker.protocol.proto.Launcher launcher)
            throws MalformedException {
        return switch (launcher) {
            case LAUNCHER_TORCHRUN -> LaunchRules.Launcher.TORCHRUN;
            case LAUNCHER_RANKS -> LaunchRules.Launcher.RANKS;
            case LAUNCHER_BATCH -> LaunchRules.Launcher.BATCH;
            case LAUNCHER_EXEC -> LaunchRules.Launcher.EXEC;
            case UNRECOGNIZED -> throw WordsCodec.unknown("launch.launcher", launcher);
        };
    }

    private static io.stoker.protocol.proto.TopologyRules encode(TopologyRules rules) {
        return io.stoker.protocol.proto.TopologyRules.newBuilder()
                .setRequired(encode(rules.required()))
                .setPreferred(encode(rules.preferred()))
                .setPreferredForMillis(rules.preferredForMillis())
                .setSegmentWorkers(rules.segmentWorkers())
                .setSegmentLevel(encode(Optional.of(rules.segmentLevel())))
                .setExclusive(encode(rules.exclusive()))
                .setApartLevel(encode(Optional.of(rules.apartLevel())))
                .setApartKey(rules.apartKey())
                .setSpares(rules.spares())
                .build();
    }

    private static TopologyRules decode(io.stoker.protocol.proto.TopologyRules message)
            throws MalformedException {
        return new TopologyRules(
                decode(message.getRequired()),
                decode(message.getPreferred()),
                message.getPreferredForMillis(),
                message.getSegmentWorkers(),
                decode(message.getSegmentLevel()).orElse(TopologyRules.NONE.segmentLevel()),
                decode(message.getExclusive()),
                decode(message.getApartLevel()).orElse(TopologyRules.NONE.apartLevel()),
                message.getApartKey(),
                message.getSpares());
    }

    static io.stoker.protocol.proto.DependencyRules encode(DependencyRules rules) {
        var message = io.stoker.protocol.proto.DependencyRules.newBuilder().setAny(rules.any());
        for (DependencyRules.Condition condition : rules.conditions()) {
            message.addConditions(
                    DependencyCondition.newBuilder()
                            .setKind(encode(condition.kind()))
                            .setJobId(condition.jobId())
                            .setDelayMillis(condition.delayMillis())
                            .setDueAt(condition.dueAt()));
        }
        return message.build();
    }

    static DependencyRules decode(io.stoker.protocol.proto.DependencyRules message)
            throws MalformedException {
        List<DependencyRules.Condition> conditions = new ArrayList<>(message.getConditionsCount());
        for (DependencyCondition condition : message.getConditionsList()) {
            conditions.add(
                    new DependencyRules.Condition(
                            decode(condition.getKind()),
                            condition.getJobId(),
                            condition.getDelayMillis(),
                            condition.getDueAt()));
        }
        return new DependencyRules(message.getAny(), conditions);
    }

    static DependencyKind encode(DependencyRules.Kind kind) {
        return switch (kind) {
            case AFTER -> DependencyKind.DEPENDENCY_KIND_AFTER;
            case AFTERANY -> DependencyKind.DEPENDENCY_KIND_AFTERANY;
            case AFTEROK -> DependencyKind.DEPENDENCY_KIND_AFTEROK;
            case BEST -> DependencyKind.DEPENDENCY_KIND_BEST;
            case AFTERNOTOK -> DependencyKind.DEPENDENCY_KIND_AFTERNOTOK;
            case AFTERCORR -> DependencyKind.DEPENDENCY_KIND_AFTERCORR;
            case SINGLETON -> DependencyKind.DEPENDENCY_KIND_SINGLETON;
        };
    }

    static DependencyRules.Kind decode(DependencyKind kind) throws MalformedException {
        return switch (kind) {
            case DEPENDENCY_KIND_AFTER -> DependencyRules.Kind.AFTER;
            case DEPENDENCY_KIND_AFTERANY -> DependencyRules.Kind.AFTERANY;
            case DEPENDENCY_KIND_AFTEROK -> DependencyRules.Kind.AFTEROK;
            case DEPENDENCY_KIND_BEST -> DependencyRules.Kind.BEST;
            case DEPENDENCY_KIND_AFTERNOTOK -> DependencyRules.Kind.AFTERNOTOK;
            case DEPENDENCY_KIND_AFTERCORR -> DependencyRules.Kind.AFTERCORR;
            case DEPENDENCY_KIND_SINGLETON -> DependencyRules.Kind.SINGLETON;
            case UNRECOGNIZED -> throw WordsCodec.unknown("dependency.kind", kind);
        };
    }

    static io.stoker.protocol.proto.Level encode(Optional<Level> level) {
        if (level.isEmpty()) {
            return io.stoker.protocol.proto.Level.LEVEL_UNSET;
        }
        return switch (level.get()) {
            case ISLAND -> io.stoker.protocol.proto.Level.LEVEL_ISLAND;
            case NODE -> io.stoker.protocol.proto.Level.LEVEL_NODE;
            case RACK -> io.stoker.protocol.proto.Level.LEVEL_RACK;
            case BLOCK -> io.stoker.protocol.proto.Level.LEVEL_BLOCK;
            case ROW -> io.stoker.protocol.proto.Level.LEVEL_ROW;
            case CLUSTER -> io.stoker.protocol.proto.Level.LEVEL_CLUSTER;
        };
    }

    static Optional<Level> decode(io.stoker.protocol.proto.Level level) throws MalformedException {
        return switch (level) {
            case LEVEL_UNSET -> Optional.empty();
            case LEVEL_ISLAND -> Optional.of(Level.ISLAND);
            case LEVEL_NODE -> Optional.of(Level.NODE);
            case LEVEL_RACK -> Optional.of(Level.RACK);
            case LEVEL_BLOCK -> Optional.of(Level.BLOCK);
            case LEVEL_ROW -> Optional.of(Level.ROW);
            case LEVEL_CLUSTER -> Optional.of(Level.CLUSTER);
            case UNRECOGNIZED -> throw WordsCodec.unknown("level", level);
        };
    }

    private static RoleProgram.Builder encode(Role.Program program) {
        RoleProgram.Builder message =
                RoleProgram.newBuilder()
                        .setImage(program.image())
                        .addAllPorts(program.ports())
                        .setGroup(program.group())
                        .setPrimary(program.primary());
        program.run().ifPresent(run -> message.setRun(WordsCodec.encode(run)));
        program.launch().ifPresent(launch -> message.setLaunch(encode(launch)));
        program.maxRetries().ifPresent(message::setMaxRetries);
        return message;
    }

    private static Role.Program decode(RoleProgram message) throws MalformedException {
        return new Role.Program(
                message.hasRun()
                        ? Optional.of(WordsCodec.decode(message.getRun()))
                        : Optional.empty(),
                message.hasLaunch() ? Optional.of(decode(message.getLaunch())) : Optional.empty(),
                message.getImage(),
                message.getPortsList(),
                message.hasMaxRetries() ? Optional.of(message.getMaxRetries()) : Optional.empty(),
                message.getGroup(),
                message.getPrimary());
    }

    private static io.stoker.protocol.proto.LaunchRules.Builder encode(LaunchRules launch) {
        return io.stoker.protocol.proto.LaunchRules.newBuilder()
                .setLauncher(encode(launch.launcher()))
                .setRanksPerWorker(launch.ranksPerWorker())
                .setImage(launch.image());
    }

    private static LaunchRules decode(io.stoker.protocol.proto.LaunchRules message)
            throws MalformedException {
        return new LaunchRules(
                decode(message.getLauncher()), message.getRanksPerWorker(), message.getImage());
    }
}
