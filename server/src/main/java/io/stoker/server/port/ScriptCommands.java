package io.stoker.server.port;

import io.stoker.model.JobImage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// Answers what a batch script, or a user outside a job, asks by one of Slurm's commands.
public interface ScriptCommands {

    /// What was asked.
    ///
    /// @param user who asks, or whose script does
    /// @param command `squeue`, `sinfo`, `sacct`, `scontrol`, `scancel` or `sbatch`
    /// @param options by their long names
    /// @param words what follows the options
    /// @param script the text that `sbatch` submits, once its file was named
    /// @param environment what the script exports
    /// @param directory where the command was given
    /// @param key the same when the same thing is asked again
    /// @param submitted the job that it submitted and whose end it waits for
    record Question(
            String user,
            String command,
            SortedMap<String, String> options,
            List<String> words,
            Optional<String> script,
            SortedMap<String, String> environment,
            String directory,
            String key,
            OptionalLong submitted) {
        public Question {
            options = new TreeMap<>(options);
            environment = new TreeMap<>(environment);
            words = List.copyOf(words);
        }
    }

    /// What becomes of a question.
    sealed interface Reply {

        /// What the command prints and how it ends.
        record Answer(int code, String output, String errors) implements Reply {}

        /// It must be asked again with the text of this file; `-` is what comes in.
        record Wants(String file) implements Reply {}

        /// This job was submitted. It is asked again, with its number, until the job has ended.
        ///
        /// @param output what is printed meanwhile
        record Later(long submitted, String output, String errors) implements Reply {}
    }

    /// {@return the reply; may wait for the journal}
    Reply answer(Question question);

    /// {@return the reply to what a worker of `job` asks}
    default Reply answer(JobImage job, Question question) {
        return answer(question);
    }
}
