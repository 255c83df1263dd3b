package io.stoker.agent.cgroup;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.stoker.agent.os.Libc;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Keeps a cgroup v2 group from opening some character devices, by a BPF program. The kernel keeps
/// the program for as long as the group exists, so it outlives the agent.
final class DeviceFilter {
    /// The numbers of bpf(2) and openat(2). Both architectures are little-endian.
    private record Calls(long bpf, long openat, long close) {}

    private static final Map<String, Calls> CALLS =
            Map.of("amd64", new Calls(321, 257, 3), "aarch64", new Calls(280, 56, 57));

    // From linux/bpf.h and fcntl.h.
    private static final int PROG_LOAD = 5;
    private static final int PROG_ATTACH = 8;
    private static final int PROG_DETACH = 9;
    private static final int PROG_GET_FD_BY_ID = 13;
    private static final int PROG_QUERY = 16;
    private static final int MAX_PROGRAMS = 64;
    private static final int PROG_TYPE_CGROUP_DEVICE = 15;
    private static final int ATTACH_CGROUP_DEVICE = 6;
    private static final int CHARACTER_DEVICE = 2;
    private static final int ACCESS_MKNOD = 1;
    private static final int AT_FDCWD = -100;
    private static final int O_CLOEXEC = 0x80000;

    /// A container engine attaches its own filter further down; both must then allow an access.
    private static final int ALLOW_MULTI = 2;

    private static final int LOAD_WORD = 0x61;
    private static final int MOVE = 0xb7;
    private static final int AND = 0x57;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int JUMP_UNLESS_EQUAL = 0x55;
    private static final int EXIT = 0x95;

    private DeviceFilter() {}

    /// {@return whether this process may filter the devices of groups below `parent`}
    static boolean works(Path parent) {
        Path probe = parent.resolve("device-probe");
        probe.toFile().mkdir();
        try {
            replace(probe, List.of());
            replace(probe, List.of()); // Detaching needs more rights than attaching.
            return true;
        } catch (IOException refused) {
            return false;
        } finally {
            probe.toFile().delete();
        }
    }

    /// Attaches the new program before it detaches the old one, so no device is open in between.
    ///
    /// @param hidden devices as `c MAJOR:MINOR`
    static void replace(Path group, List<String> hidden) throws IOException {
        Calls calls = CALLS.get(System.getProperty("os.arch"));
        if (calls == null) {
            throw new IOException("no device filter on " + System.getProperty("os.arch"));
        }
        byte[] code = program(hidden);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment load = arena.allocate(24, 8);
            load.set(JAVA_INT, 0, PROG_TYPE_CGROUP_DEVICE);
            load.set(JAVA_INT, 4, code.length / 8);
            load.set(
                    JAVA_LONG,
                    8,
                    arena.allocate(code.length, 8).copyFrom(MemorySegment.ofArray(code)).address());
            load.set(JAVA_LONG, 16, arena.allocateFrom("Apache-2.0").address());
            long program =
                    call(
                            "load a device filter",
                            calls.bpf(),
                            PROG_LOAD,
                            load.address(),
                            load.byteSize());
            try {
                long name = arena.allocateFrom(group.toString()).address();
                long directory = call("open " + group, calls.openat(), AT_FDCWD, name, O_CLOEXEC);
                try {
                    int[] old = attached(calls, arena, (int) directory);
                    bpf(
                            calls,
                            "attach a device filter to " + group,
                            PROG_ATTACH,
                            (int) directory,
                            (int) program,
                            ATTACH_CGROUP_DEVICE,
                            ALLOW_MULTI);
                    for (int id : old) {
                        detach(calls, (int) directory, id);
                    }
                } finally {
                    call("close " + group, calls.close(), directory, 0, 0);
                }
            } finally {
                call("close a device filter", calls.close(), program, 0, 0);
            }
        }
    }

    private static int[] attached(Calls calls, Arena arena, int group) throws IOException {
        MemorySegment ids = arena.allocate(JAVA_INT, MAX_PROGRAMS);
        // Newer kernels write fields behind the count.
        MemorySegment query = arena.allocate(64, 8);
        query.set(JAVA_INT, 0, group);
        query.set(JAVA_INT, 4, ATTACH_CGROUP_DEVICE);
        query.set(JAVA_LONG, 16, ids.address());
        query.set(JAVA_INT, 24, MAX_PROGRAMS);
        call("list device filters", calls.bpf(), PROG_QUERY, query.address(), query.byteSize());
        return Arrays.copyOf(ids.toArray(JAVA_INT), query.get(JAVA_INT, 24));
    }

    private static void detach(Calls calls, int group, int id) throws IOException {
        int program = bpf(calls, "open a device filter", PROG_GET_FD_BY_ID, id);
        try {
            bpf(calls, "detach a device filter", PROG_DETACH, group, program, ATTACH_CGROUP_DEVICE);
        } finally {
            call("close a device filter", calls.close(), program, 0, 0);
        }
    }

    private static int bpf(Calls calls, String what, int command, int... fields)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attributes = arena.allocateFrom(JAVA_INT, fields);
            return (int)
                    call(what, calls.bpf(), command, attributes.address(), attributes.byteSize());
        }
    }

    /// Register 1 points at three words: access and type, major, minor. Register 0 returns 1 to
    /// allow. Making a device file stays allowed, because container engines rely on it.
    private static byte[] program(List<String> hidden) {
        int rules = 4 * hidden.size();
        ByteBuffer code = ByteBuffer.allocate(8 * (rules + 8)).order(ByteOrder.LITTLE_ENDIAN);
        put(code, LOAD_WORD, 2, 1, 0, 0);
        put(code, LOAD_WORD, 3, 1, 4, 0);
        put(code, LOAD_WORD, 4, 1, 8, 0);
        put(code, JUMP_IF_EQUAL, 2, 0, rules + 2, ACCESS_MKNOD << 16 | CHARACTER_DEVICE);
        put(code, AND, 2, 0, 0, 0xffff);
        put(code, JUMP_UNLESS_EQUAL, 2, 0, rules, CHARACTER_DEVICE);
        for (String device : hidden) {
            String[] numbers = device.substring("c ".length()).split(":", -1);
            put(code, JUMP_UNLESS_EQUAL, 3, 0, 3, Integer.parseInt(numbers[0]));
            put(code, JUMP_UNLESS_EQUAL, 4, 0, 2, Integer.parseInt(numbers[1]));
            put(code, MOVE, 0, 0, 0, 0);
            put(code, EXIT, 0, 0, 0, 0);
        }
        put(code, MOVE, 0, 0, 0, 1);
        put(code, EXIT, 0, 0, 0, 0);
        return code.array();
    }

    private static void put(
            ByteBuffer code, int operation, int target, int source, int offset, int value) {
        code.put((byte) operation)
                .put((byte) (source << 4 | target))
                .putShort((short) offset)
                .putInt(value);
    }

    private static long call(String what, long number, long first, long second, long third)
            throws IOException {
        MethodHandle syscall =
                Libc.function(
                        "syscall",
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                        Linker.Option.firstVariadicArg(1),
                        Linker.Option.captureCallState("errno"));
        long result;
        int errno;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            result = (long) syscall.invokeExact(state, number, first, second, third);
            errno = state.get(JAVA_INT, 0);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("syscall(2) threw", unexpected);
        }
        if (result < 0) {
            throw new IOException("cannot %s: errno %d".formatted(what, errno));
        }
        return result;
    }
}
