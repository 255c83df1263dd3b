package io.stoker.agent.os;

import io.stoker.spec.sbatch.SignalNames;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Collection;
import java.util.Optional;

/// Signals through the C library's `kill`: Java itself can send only TERM and KILL, and to one
/// process only.
public final class Signals {
    public static final int KILL = 9;
    public static final int TERM = 15;
    public static final int CONT = 18;

    private final MethodHandle kill;

    public Signals() {
        this.kill =
                Libc.function(
                        "kill",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    }

    /// Sends a signal to one process.
    ///
    /// @return whether there was such a process
    public boolean toProcess(long pid, int signal) {
        return send(requirePid(pid), signal);
    }

    public void toEach(Collection<ProcessStat> processes, int signal) {
        processes.stream()
                .sorted(ProcessStat.PARENTS_FIRST)
                .forEach(one -> toProcess(one.pid(), signal));
    }

    /// Sends a signal to every process of a group.
    ///
    /// @return whether there was such a group
    public boolean toGroup(long group, int signal) {
        return send(-requirePid(group), signal);
    }

    /// {@return the number of a signal named with or without `SIG`}
    public static Optional<Integer> number(String name) {
        return SignalNames.number(name);
    }

    /// {@return the short name of a signal, or its number}
    public static String name(int number) {
        return SignalNames.name(number);
    }

    /// 0, 1 and -1 mean "my own group", "init" and "everybody" to the kernel: never let them
    /// through.
    private static long requirePid(long pid) {
        if (pid <= 1 || pid > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("expected a process id above 1, found " + pid);
        }
        return pid;
    }

    private boolean send(long target, int signal) {
        try {
            return (int) kill.invokeExact((int) target, signal) == 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("kill(2) threw", unexpected);
        }
    }
}
