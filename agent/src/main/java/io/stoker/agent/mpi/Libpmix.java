package io.stoker.agent.mpi;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Calls into the node's libpmix, and out of it. An `int`, a `long` and a `MemorySegment` stand for
/// C's `int`, `size_t` and a pointer. The layouts are those of the PMIx Standard's ABI.
final class Libpmix {
    static final int SUCCESS = 0;
    static final int NOT_FOUND = -46;
    static final int NOT_SUPPORTED = -47;

    /// Success, and no callback follows.
    static final int DONE = -157;

    static final int RANK_WILDCARD = -2;

    private static final String NAME = "libpmix.so.2";
    private static final long NAMESPACE_BYTES = 256;
    private static final long PROC_BYTES = NAMESPACE_BYTES + Integer.BYTES;
    private static final long INFO_BYTES = 552;
    private static final int TYPE_BOOL = 1;
    private static final int TYPE_STRING = 3;
    private static final int TYPE_UINT32 = 14;

    private final SymbolLookup symbols;
    private final Map<FunctionDescriptor, MethodHandle> handles = new ConcurrentHashMap<>();

    private Libpmix(SymbolLookup symbols) {
        this.symbols = symbols;
    }

    /// {@return the library that the node's setting names, else the linker's, else one beside a
    /// folder of the step's `PATH`, as in a conda environment}
    static Libpmix find(Map<String, String> environment) throws IOException {
        String chosen = environment.getOrDefault(MpiServer.LIBRARY, "");
        List<String> names = new ArrayList<>(List.of(chosen.isEmpty() ? NAME : chosen));
        for (String folder : environment.getOrDefault("PATH", "").split(":")) {
            if (chosen.isEmpty() && folder.matches("/.*/bin/?")) {
                names.add(folder + "/../lib/" + NAME);
            }
        }
        for (String name : names) {
            try {
                SymbolLookup symbols = SymbolLookup.libraryLookup(name, Arena.global());
                if (symbols.find("PMIx_Info_load").isPresent()) {
                    return new Libpmix(symbols);
                }
            } catch (IllegalArgumentException notLoaded) {
                // The next name may do.
            }
        }
        throw new IOException(
                "found no libpmix 4.2 or later as '%s'; install it on this node (Debian: libpmix2), set pmixLibrary, or use mpirun"
                        .formatted(names.getFirst()));
    }

    /// {@return the status that a function returns}
    int status(String function, Object... arguments) {
        return invoke(symbols.findOrThrow(function), arguments);
    }

    /// Calls a function that must succeed.
    void call(String function, Object... arguments) {
        int status = status(function, arguments);
        if (status != SUCCESS && status != DONE) {
            throw new IllegalStateException(
                    "%s of libpmix failed with status %d".formatted(function, status));
        }
    }

    /// {@return the function's result, which means nothing where it is `void`}
    int invoke(MemorySegment function, Object... arguments) {
        FunctionDescriptor type = descriptor(Stream.of(arguments).map(Object::getClass));
        List<Object> all = new ArrayList<>(List.of(arguments));
        all.addFirst(function);
        try {
            return (int)
                    handles.computeIfAbsent(type, one -> Linker.nativeLinker().downcallHandle(one))
                            .invokeWithArguments(all);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("a call of libpmix threw", unexpected);
        }
    }

    /// {@return a C function that calls a method} The method may leave out the last parameters.
    static MemorySegment upcall(Object target, String name) {
        Method method =
                Stream.of(target.getClass().getDeclaredMethods())
                        .filter(one -> one.getName().equals(name))
                        .findFirst()
                        .orElseThrow();
        try {
            return Linker.nativeLinker()
                    .upcallStub(
                            MethodHandles.lookup().unreflect(method).bindTo(target),
                            descriptor(Stream.of(method.getParameterTypes())),
                            Arena.global());
        } catch (IllegalAccessException hidden) {
            throw new IllegalStateException(name + " must not be private", hidden);
        }
    }

    private static FunctionDescriptor descriptor(Stream<Class<?>> parameters) {
        return FunctionDescriptor.of(
                ValueLayout.JAVA_INT, parameters.map(Libpmix::layout).toArray(MemoryLayout[]::new));
    }

    private static MemoryLayout layout(Class<?> type) {
        if (MemorySegment.class.isAssignableFrom(type)) {
            return ValueLayout.ADDRESS;
        }
        return type == long.class || type == Long.class
                ? ValueLayout.JAVA_LONG
                : ValueLayout.JAVA_INT;
    }

    /// {@return an array of `pmix_info_t`, which is never freed}
    MemorySegment infos(Map<String, Object> values) {
        Arena arena = Arena.global();
        MemorySegment array = arena.allocate(INFO_BYTES * values.size(), Long.BYTES);
        long offset = 0;
        for (Map.Entry<String, Object> entry : values.entrySet()) {
            MemorySegment info = array.asSlice(offset);
            MemorySegment key = arena.allocateFrom(entry.getKey());
            switch (entry.getValue()) {
                case Integer number ->
                        call(
                                "PMIx_Info_load",
                                info,
                                key,
                                arena.allocateFrom(ValueLayout.JAVA_INT, number),
                                TYPE_UINT32);
                case Boolean truth ->
                        call(
                                "PMIx_Info_load",
                                info,
                                key,
                                arena.allocateFrom(ValueLayout.JAVA_BYTE, (byte) (truth ? 1 : 0)),
                                TYPE_BOOL);
                case Object text ->
                        call(
                                "PMIx_Info_load",
                                info,
                                key,
                                arena.allocateFrom(text.toString()),
                                TYPE_STRING);
            }
            offset += INFO_BYTES;
        }
        return array;
    }

    /// {@return a `pmix_proc_t`}
    static MemorySegment proc(String namespace, int rank) {
        MemorySegment proc = Arena.ofAuto().allocate(PROC_BYTES, Integer.BYTES);
        proc.setString(0, namespace);
        proc.set(ValueLayout.JAVA_INT, NAMESPACE_BYTES, rank);
        return proc;
    }

    /// {@return the rank of one `pmix_proc_t` in an array; -1 if it is of another namespace}
    static int rank(String namespace, MemorySegment procs, long index) {
        MemorySegment proc =
                procs.reinterpret((index + 1) * PROC_BYTES).asSlice(index * PROC_BYTES);
        return proc.getString(0).equals(namespace)
                ? proc.get(ValueLayout.JAVA_INT, NAMESPACE_BYTES)
                : -1;
    }

    static byte[] bytes(MemorySegment data, long length) {
        return data.reinterpret(length).toArray(ValueLayout.JAVA_BYTE);
    }

    static String text(MemorySegment pointer) {
        return pointer.address() == 0 ? "" : pointer.reinterpret(Integer.MAX_VALUE).getString(0);
    }
}
