package io.stoker.cli.verb;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.client.wire.ClientException;
import java.util.List;
import java.util.function.Consumer;

/// Runs an action for several resources, and goes on after one that fails.
public final class EachName {
    private EachName() {}

    /// {@return the exit code of the last failure; 0 without one}
    public static int run(
            String kind, List<String> names, Session session, Consumer<String> action) {
        int exitCode = ExitCode.OK;
        for (String name : names) {
            CliFailure failure;
            try {
                action.accept(name);
                continue;
            } catch (ClientException failed) {
                failure = CliFailure.of(failed);
            } catch (CliFailure failed) {
                failure = failed;
            }
            if (failure.exitCode() == ExitCode.UNREACHABLE) {
                throw failure;
            }
            String subject = kind + " " + name;
            boolean named =
                    failure.words().startsWith(subject + " ")
                            || failure.words().startsWith(subject + ": ");
            String prefix = named ? "" : subject + ": ";
            exitCode = session.fail(failure.reworded(prefix + failure.words()));
        }
        return exitCode;
    }
}
