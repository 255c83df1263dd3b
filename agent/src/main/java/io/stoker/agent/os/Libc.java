package io.stoker.agent.os;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// Finds functions of the C library.
public final class Libc {

    private Libc() {}

    /// @throws java.util.NoSuchElementException if the library has no such function
    @SuppressWarnings("restricted")
    public static MethodHandle function(
            String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }
}
