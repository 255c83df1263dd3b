package io.stoker.server.admit;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.command.ApplySettings;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.ServiceCommand;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Fails for a new command that could get a job past `admitCommand`. Give it a case in
/// `CarriedJobs`, [JobUpdate] or [Question#fixed] and in [AdmitCommandTest], or list it as exempt.
class AdmittedCommandsTest {
    private static final String CARRY =
            "SubmitJob SubmitWorkflow PutSchedule PutService ReshapeJob";
    private static final String UPDATE =
            "AmendJob UpdateJob SetPriority SetNodeSelector ScaleJob SetDependencies ReopenJob ScaleService RollbackService";

    /// They change nothing that a job asks for, or only the cluster itself gives them.
    private static final String EXEMPT =
            """
            CancelJob ForceCancelJob HoldJob ReleaseJob RequeueJob AskCheckpoint DeleteSchedule RunSchedule
            DeleteService RestartService SetCanary SetDesiredReplicas RecordLoad UpdateReplicas
            EndPause ExpireAttempt MissDeadline CommitPlan ReportWorkerStarted ReviewPromises
            ReportWorkerExited ReportCheckpoint GiveUpCheckpoint EndHungAttempt ReportStraggler
            """;

    private static Stream<Class<?>> commands(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(AdmittedCommandsTest::commands)
                : Stream.of(type);
    }

    private static boolean holdsAJob(Type type, Set<Type> seen) {
        if (type instanceof ParameterizedType generic) {
            return Stream.of(generic.getActualTypeArguments())
                    .anyMatch(one -> holdsAJob(one, seen));
        }
        return type == JobSpec.class
                || seen.add(type)
                        && type instanceof Class<?> known
                        && commands(known)
                                .filter(Class::isRecord)
                                .flatMap(one -> Stream.of(one.getRecordComponents()))
                                .anyMatch(one -> holdsAJob(one.getGenericType(), seen));
    }

    @Test
    void everyCommandWithAJobIsCovered() {
        // The constructors of ApplySettings and ChangeJobs take only parts without jobs.
        assertThat(
                        commands(Command.class)
                                .filter(type ->
                                        type != ApplySettings.class
                                                && type != ChangeJobs.class
                                                && holdsAJob(type, new HashSet<>())))
                .extracting(Class::getSimpleName)
                .containsOnly(CARRY.split(" "));
    }

    @Test
    void everyCommandAboutJobsIsCoveredOrExempt() {
        assertThat(
                        Stream.of(
                                        Command.JobCommand.class,
                                        Command.ScheduleCommand.class,
                                        ServiceCommand.class)
                                .flatMap(AdmittedCommandsTest::commands))
                .extracting(Class::getSimpleName)
                .isSubsetOf(String.join(" ", CARRY, UPDATE, EXEMPT).split("\\s+"));
    }
}
