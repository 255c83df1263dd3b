package io.stoker.agent.store.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Opens one user's plain files and nothing else, for an agent that may read more than those who
/// save. They could put a link or a named pipe into the way at any moment. So a file is first held
/// without being opened, which Java cannot do, and what is held is looked at and then opened.
public final class OwnedFiles implements Opening {

    /// `O_PATH` and `O_CLOEXEC` of fcntl.h.
    private static final int HOLD_ONLY = 0x200000 | 0x80000;

    private final int owner;
    private final MethodHandle open;
    private final MethodHandle close;

    /// @param owner the user, by number
    public OwnedFiles(int owner) {
        Linker linker = Linker.nativeLinker();
        this.owner = owner;
        this.open =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("open"),
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                        Linker.Option.firstVariadicArg(2));
        this.close =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("close"),
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    }

    @Override
    public FileChannel open(Path file) throws IOException {
        int number = hold(file);
        if (number < 0) {
            throw new IOException(file + " is gone, or cannot be reached");
        }
        try {
            Path held = Path.of("/proc/self/fd/" + number);
            if (!Files.readSymbolicLink(held).equals(file) || !Files.isRegularFile(held)) {
                throw new ChangedMeanwhileException(file);
            }
            requireOwner(file, (int) Files.getAttribute(held, "unix:uid"));
            return FileChannel.open(held, StandardOpenOption.READ);
        } finally {
            release(number);
        }
    }

    @Override
    public void requireOwner(Path at, int uid) throws IOException {
        if (uid != owner) {
            throw new IOException(
                    "expected files of the job's user %d, found %s of user %d; save a copy of it"
                            .formatted(owner, at, uid));
        }
    }

    private int hold(Path file) {
        try (Arena arena = Arena.ofConfined()) {
            return (int) open.invokeExact(arena.allocateFrom(file.toString()), HOLD_ONLY);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("open(2) threw", unexpected);
        }
    }

    private void release(int number) {
        try {
            int _ = (int) close.invokeExact(number);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("close(2) threw", unexpected);
        }
    }
}
