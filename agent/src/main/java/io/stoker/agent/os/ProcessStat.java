package io.stoker.agent.os;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the kernel says of one process, from `/proc/PID/stat`.
///
/// @param pid its number
/// @param parent the process that started it, or took it over
/// @param state one letter; Z is a process that has ended and was not collected
/// @param group its process group
/// @param startTicks when it started, in clock ticks since boot: with the pid it names one process
public record ProcessStat(long pid, long parent, char state, long group, long startTicks) {
    /// The order for signals. A script whose child ended first would go on without its own signal.
    public static final Comparator<ProcessStat> PARENTS_FIRST =
            Comparator.comparingLong(ProcessStat::startTicks).thenComparingLong(ProcessStat::pid);

    private static final Path PROC = Path.of("/proc");

    /// 64 KiB on Grace.
    private static final long PAGE_BYTES = pageBytes();

    private static int pageBytes() {
        try {
            return (int)
                    Libc.function("getpagesize", FunctionDescriptor.of(ValueLayout.JAVA_INT))
                            .invokeExact();
        } catch (Throwable unexpected) {
            throw new IllegalStateException("getpagesize(2) threw", unexpected);
        }
    }

    /// {@return the process with this number now}
    public static Optional<ProcessStat> of(long pid) {
        try {
            return parse(read(pid, "stat"));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /// Accepts broken UTF-8: the kernel cuts a process's name at 15 bytes, also inside a character.
    private static String read(long pid, String file) throws IOException {
        return new String(
                Files.readAllBytes(PROC.resolve(pid + "/" + file)), StandardCharsets.UTF_8);
    }

    /// {@return what a line of `/proc/PID/stat` says; empty when it is not one}
    public static Optional<ProcessStat> parse(String line) {
        int open = line.indexOf('(');
        int close = line.lastIndexOf(')');
        if (open < 1 || close < open) {
            return Optional.empty();
        }
        String[] rest = line.substring(close + 1).strip().split(" ");
        if (rest.length < 20) {
            return Optional.empty();
        }
        // The main thread can end before the others, which keep the process's devices open.
        boolean threadsLeft = rest[0].equals("Z") && !rest[17].matches("[01]");
        try {
            return Optional.of(
                    new ProcessStat(
                            Long.parseLong(line.substring(0, open).strip()),
                            Long.parseLong(rest[1]),
                            threadsLeft ? 'D' : rest[0].charAt(0),
                            Long.parseLong(rest[2]),
                            Long.parseLong(rest[19])));
        } catch (NumberFormatException notAStatLine) {
            return Optional.empty();
        }
    }

    /// {@return whether this very process still runs}
    public boolean alive() {
        return of(pid).filter(now -> now.startTicks == startTicks && !now.ended()).isPresent();
    }

    private boolean ended() {
        return state == 'Z' || state == 'X';
    }

    /// {@return all living processes}
    public static List<ProcessStat> all() {
        List<ProcessStat> all = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path entry : entries) {
                of(Long.parseLong(entry.getFileName().toString()))
                        .filter(process -> !process.ended())
                        .ifPresent(all::add);
            }
        } catch (IOException noProc) {
            return List.of();
        }
        return all;
    }

    /// {@return processor time that a process, and those it waited for, have used, hundredths of a
    /// second}
    public static long cpuTicks(long pid) {
        try {
            String line = read(pid, "stat");
            String[] rest = line.substring(line.lastIndexOf(')') + 1).strip().split(" ");
            return Long.parseLong(rest[11])
                    + Long.parseLong(rest[12])
                    + Long.parseLong(rest[13])
                    + Long.parseLong(rest[14]);
        } catch (IOException gone) {
            return 0;
        }
    }

    /// Memory of a process that is in the machine's memory now.
    ///
    /// @param sharedBytes what others may have, too: files and shared memory
    public record Memory(long ownBytes, long sharedBytes) {}

    /// {@return the memory of a process; none when it is gone}
    public static Memory memory(long pid) {
        try {
            String[] pages = read(pid, "statm").split(" ");
            long shared = Long.parseLong(pages[2]) * PAGE_BYTES;
            return new Memory(Long.parseLong(pages[1]) * PAGE_BYTES - shared, shared);
        } catch (IOException gone) {
            return new Memory(0, 0);
        }
    }

    /// {@return the kernel function that a process waits in; empty when it runs, or nobody may
    /// know}
    public static String waitsIn(long pid) {
        try {
            String name = read(pid, "wchan");
            return name.equals("0") ? "" : name.strip();
        } catch (IOException goneOrHidden) {
            return "";
        }
    }

    /// {@return the name of a process's program; empty when it is gone}
    public static String name(long pid) {
        try {
            return read(pid, "comm").strip();
        } catch (IOException gone) {
            return "";
        }
    }

    /// {@return the command line of a process, shortened}
    public static String command(long pid) {
        try {
            String words =
                    read(pid, "cmdline").replace('\0', ' ').replaceAll("\\p{Cntrl}", " ").strip();
            return words.length() <= 120 ? words : words.substring(0, 120) + "...";
        } catch (IOException gone) {
            return "";
        }
    }

    /// {@return a process's arguments, the program first; none when it is gone}
    public static List<String> arguments(long pid) {
        try {
            byte[] bytes = Files.readAllBytes(PROC.resolve(Long.toString(pid)).resolve("cmdline"));
            return List.of(new String(bytes, StandardCharsets.UTF_8).split("\0"));
        } catch (IOException gone) {
            return List.of();
        }
    }

    /// {@return whether the process has a handler of its own for the signal}
    public static boolean catches(long pid, int signal) {
        return inMask(pid, signal, "SigCgt:");
    }

    /// {@return whether the signal ends a process that does not handle or ignore it, and this one
    /// does neither}
    public static boolean endsOn(long pid, int signal) {
        return !Signals.name(signal).matches("CHLD|CONT|STOP|TSTP|TTIN|TTOU|URG|WINCH")
                && !inMask(pid, signal, "SigCgt:", "SigIgn:");
    }

    private static boolean inMask(long pid, int signal, String... masks) {
        try {
            return read(pid, "status")
                    .lines()
                    .filter(line -> Arrays.stream(masks).anyMatch(line::startsWith))
                    .map(line -> Long.parseUnsignedLong(line.substring(7).strip(), 16))
                    .anyMatch(mask -> (mask >>> (signal - 1) & 1) == 1);
        } catch (IOException gone) {
            return false;
        }
    }

    // One system call: between two, the process may end, and half an environment looks like another
    // one.
    private static byte[] readAtOnce(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            for (int size = 16_384; ; size *= 8) {
                ByteBuffer buffer = ByteBuffer.allocate(size);
                channel.read(buffer, 0);
                if (buffer.hasRemaining()) {
                    return Arrays.copyOf(buffer.array(), buffer.position());
                }
            }
        }
    }

    /// {@return the variables that a process was started with; none when it is gone}
    public static SortedMap<String, String> environment(long pid) {
        SortedMap<String, String> variables = new TreeMap<>();
        try {
            byte[] bytes = readAtOnce(PROC.resolve(Long.toString(pid)).resolve("environ"));
            for (String one : new String(bytes, StandardCharsets.UTF_8).split("\0")) {
                int equals = one.indexOf('=');
                if (equals > 0) {
                    variables.put(one.substring(0, equals), one.substring(equals + 1));
                }
            }
        } catch (IOException gone) {
            return new TreeMap<>();
        }
        return variables;
    }

    /// {@return the kernel's id of this boot, which no other boot shares}
    public static String bootId() {
        try {
            return Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
        } catch (IOException notLinux) {
            return "unknown";
        }
    }

    /// {@return the live processes of a session}
    public static List<ProcessStat> ofSession(long session) {
        return all().stream()
                .filter(process -> {
                    try {
                        String line = read(process.pid(), "stat");
                        return Long.parseLong(
                                        line.substring(line.lastIndexOf(')') + 1)
                                                .strip()
                                                .split(" ")[3])
                                == session;
                    } catch (IOException | RuntimeException gone) {
                        return false;
                    }
                })
                .toList();
    }

    /// {@return the time since boot, the one clock that the agent and a shell share}
    public static long uptimeMillis() throws IOException {
        String text = Files.readString(Path.of("/proc/uptime"));
        return 10 * Long.parseLong(text.substring(0, text.indexOf(' ')).replace(".", ""));
    }
}
