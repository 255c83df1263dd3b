package io.stoker.agent.os;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/// POSIX access control lists, which Java's file API lacks.
public final class AccessList {
    private static final int VERSION = 2;
    private static final int NO_ID = -1;

    // Tags of linux/posix_acl.h.
    private static final int OWNER = 0x01;
    private static final int USER = 0x02;
    private static final int GROUP = 0x04;
    private static final int MASK = 0x10;
    private static final int OTHERS = 0x20;

    private static final MethodHandle SET =
            Libc.function(
                    "lsetxattr",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.ADDRESS,
                            ValueLayout.ADDRESS,
                            ValueLayout.ADDRESS,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_INT));

    private AccessList() {}

    /// Lets one user enter a folder, and nobody else but its owner.
    ///
    /// @return false when the file system has no such lists
    public static boolean admitOnly(Path folder, int uid) {
        ByteBuffer list =
                ByteBuffer.allocate(4 + 5 * 8).order(ByteOrder.LITTLE_ENDIAN).putInt(VERSION);
        int[][] entries = {
            {OWNER, 7, NO_ID},
            {USER, 1, uid},
            {GROUP, 0, NO_ID},
            {MASK, 1, NO_ID},
            {OTHERS, 0, NO_ID}
        };
        for (int[] entry : entries) {
            list.putShort((short) entry[0]).putShort((short) entry[1]).putInt(entry[2]);
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment value = arena.allocateFrom(ValueLayout.JAVA_BYTE, list.array());
            return (int)
                            SET.invokeExact(
                                    arena.allocateFrom(folder.toString()),
                                    arena.allocateFrom("system.posix_acl_access"),
                                    value,
                                    value.byteSize(),
                                    0)
                    == 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("lsetxattr(2) threw", unexpected);
        }
    }
}
