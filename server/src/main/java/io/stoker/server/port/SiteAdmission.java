package io.stoker.server.port;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// The site's `admitCommand`. Its methods wait for a process, so only a request's own thread may
/// call them. They throw a `ProblemException` when the program refuses or fails.
public interface SiteAdmission {

    /// A command whose jobs have been through [#submitted]. Any other goes through [#updated].
    interface Checked extends LongFunction<Command> {}

    /// @param jobs in the order of `CarriedJobs`
    /// @param notes which keys were changed
    /// @param warnings what the program wrote to its standard error
    record Accepted(List<JobSpec> jobs, List<String> notes, List<String> warnings) {}

    void register(PrometheusRegistry registry);

    /// {@return the same for one caller}
    ///
    /// @param views what the caller sees
    SiteAdmission as(String caller, Views views);

    /// {@return the jobs of a command as the program wants them; other checks must follow}
    Accepted submitted(Command command);

    /// Asks again about each job that would run with other values than the program has accepted,
    /// such as its queue's defaults.
    ///
    /// @param command with the jobs that the other checks have made of `accepted`
    Accepted confirmed(Command command, List<JobSpec> accepted);

    /// {@return the command to propose instead; the same one if it changes no job}
    LongFunction<Command> updated(LongFunction<Command> commandAt);

    /// {@return whether [#updated] asks the program about this change of one job} It may then not
    /// be part of a set.
    boolean checksUpdate(Command command);

    /// {@return why the job of some pods is refused} It does not wait, and does not throw.
    CompletableFuture<Optional<String>> refusesPods(JobSpec job);
}
