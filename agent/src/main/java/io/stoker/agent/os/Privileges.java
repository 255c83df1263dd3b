package io.stoker.agent.os;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// The kernel's promise that a process, and whatever it starts, never gains privileges: `sudo` and
/// other programs that run as their owner have no more rights than who calls them. Each thread has
/// it for itself, and what it starts inherits it, so it costs no program of its own.
public final class Privileges {
    /// `PR_SET_NO_NEW_PRIVS` of linux/prctl.h.
    private static final int SET_NO_NEW_PRIVILEGES = 38;

    private final MethodHandle prctl;

    public Privileges() {
        this.prctl =
                Libc.function(
                        "prctl",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_LONG),
                        Linker.Option.firstVariadicArg(1));
    }

    /// What the calling thread starts from now on gains no privileges.
    ///
    /// @return whether the kernel knows this
    public boolean giveUp() {
        try {
            return (int) prctl.invokeExact(SET_NO_NEW_PRIVILEGES, 1L, 0L, 0L, 0L) == 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("prctl(2) threw", unexpected);
        }
    }
}
