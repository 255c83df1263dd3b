package io.stoker.model;

import io.stoker.model.text.Texts;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/// What a worker runs.
public sealed interface Workload {

    /// A program and its arguments, started without a shell.
    record Exec(List<String> argv) implements Workload {
        public Exec {
            argv = List.copyOf(argv);
            if (argv.isEmpty()) {
                throw new IllegalArgumentException("run: expected a program, found an empty list");
            }
        }
    }

    /// Shell text, run inside the worker.
    ///
    /// @param arguments what the text finds as `$1`, `$2` and so on
    record Script(String text, List<String> arguments) implements Workload {
        public Script {
            arguments = List.copyOf(arguments);
            if (text.isBlank()) {
                throw new IllegalArgumentException("run: expected a command, found an empty text");
            }
        }

        /// A text without arguments.
        public Script(String text) {
            this(text, List.of());
        }
    }

    /// Work that an executor inside the agent (or the simulated fleet) knows by name: `sleep`,
    /// `compute`, `matrix`, `fault`, `torch_cnn`, `ddp`, or a custom one.
    ///
    /// @param executor the executor's name
    /// @param parameters what it is told, by name, in name order
    record Builtin(String executor, SortedMap<String, String> parameters) implements Workload {
        public Builtin {
            parameters = Texts.from(parameters);
        }

        /// {@return the whole number under `name`, or `otherwise` when it is absent or no number}
        public long number(String name, long otherwise) {
            String text = parameters.get(name);
            if (text == null) {
                return otherwise;
            }
            if (plain(text)) {
                return Long.parseLong(text);
            }
            try {
                return Math.round(Double.parseDouble(text));
            } catch (NumberFormatException notANumber) {
                return otherwise;
            }
        }
    }

    /// {@return whether a text is nothing but a whole number that a double holds exactly, as nearly
    /// all are: there is no need to read it as a fraction}
    private static boolean plain(String text) {
        boolean digits = !text.isEmpty() && text.length() <= 15;
        for (int i = 0; digits && i < text.length(); i++) {
            digits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return digits;
    }

    /// {@return built-in work that is told one thing}
    static Builtin told(String executor, String name, String value) {
        return new Builtin(executor, Texts.one(name, value));
    }

    /// {@return work that only lets `millis` pass}
    static Builtin sleep(long millis) {
        return told("sleep", "duration_ms", Long.toString(millis));
    }

    /// The executor of jobs that stand for Kubernetes pods.
    String PODS_EXECUTOR = "pods";

    /// Begins the labels that hold the settings of such jobs.
    String PODS_LABEL_PREFIX = "stoker/pods-";

    /// {@return a replacement that tells nothing of this program} A job for pods stays one, because
    /// its priority and labels depend on that.
    default Workload blankedAs(Workload blank) {
        return standsForPods() ? new Builtin(PODS_EXECUTOR, Collections.emptySortedMap()) : blank;
    }

    default boolean standsForPods() {
        return this instanceof Builtin work && work.executor().equals(PODS_EXECUTOR);
    }
}
