package io.stoker.agent.slurm;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.launch.MpiLaunchers;
import io.stoker.agent.os.Descriptor;
import io.stoker.agent.os.EffectiveAccess;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Tells whether a command runs an MPI program, from its words and the files that they name.
/// Without a server such a program runs as separate copies, and succeeds.
///
/// @param root the file system as the script sees it
record MpiPrograms(Path root, Path directory, String searchPath, UserFiles files) {
    enum Use {
        NONE,
        /// An argument or a line of a shell script names such a program.
        POSSIBLE,
        CERTAIN
    }

    private static final int MAX_WORDS = 64;
    private static final int MAX_BYTES = 1 << 16;
    private static final Pattern WORD = Pattern.compile("[^\\s;&|()'\"\\x00]+");
    private static final Pattern COMMENT = Pattern.compile("(?m)^#.*");
    private static final Pattern SHELL = Pattern.compile("#!.*sh\\b");
    private static final Pattern IMPORT =
            Pattern.compile("(?m)^(from mpi4py import MPI|import mpi4py\\.MPI)");
    private static final Pattern TORCH_LAUNCHER =
            Pattern.compile(
                    "(.*/)?(torchrun|ft_launcher|accelerate|deepspeed|torch\\.distributed\\.\\w+)");
    private static final Pattern LIBRARY =
            Pattern.compile("lib(mpi(ch\\w*|fort|cxx|_\\w+)?|pmi[2x]?)\\.so.*");

    // Of the ELF format.
    private static final String ELF_64 = "\177ELF\2\1";
    private static final int PT_LOAD = 1;
    private static final int PT_DYNAMIC = 2;
    private static final int DT_NEEDED = 1;
    private static final int DT_STRTAB = 5;

    private record Segment(int type, long offset, long address, long size) {}

    Use use(List<String> argv) {
        try {
            return files.access(() -> ofCommand(argv));
        } catch (IOException noRights) {
            return Use.NONE;
        }
    }

    private Use ofCommand(List<String> argv) {
        if (startsRanks(argv)) {
            return Use.NONE;
        }
        boolean python = argv.getFirst().matches("(.*/)?python[\\d.]*");
        String program =
                python
                        ? argv.stream()
                                .skip(1)
                                .filter(word -> !word.startsWith("-"))
                                .findFirst()
                                .orElse("")
                        : onPath(argv.getFirst());
        Use use = python && IMPORT.matcher(program).find() ? Use.CERTAIN : ofFile(program, true);
        return use == Use.NONE
                ? ofShellText(String.join(" ", argv.subList(1, argv.size())), true)
                : use;
    }

    /// The processes that a launcher starts would all connect as the same rank.
    private static boolean startsRanks(List<String> words) {
        return words.stream()
                .anyMatch(word ->
                        TORCH_LAUNCHER.matcher(word).matches()
                                || MpiLaunchers.isLauncher(List.of(word)));
    }

    private String onPath(String name) {
        return Stream.of(searchPath.split(":"))
                .filter(_ -> !name.contains("/"))
                .map(folder -> folder + "/" + name)
                .filter(one -> new File(seen(one)).isFile())
                .findFirst()
                .orElse(name);
    }

    private String seen(String name) {
        return root + (name.startsWith("/") ? name : directory + "/" + name);
    }

    private Use ofShellText(String text, boolean intoScripts) {
        List<String> words = WORD.matcher(text).results().map(MatchResult::group).toList();
        if (startsRanks(words)) {
            return Use.NONE;
        }
        boolean named =
                text.contains("mpi4py")
                        || words.stream()
                                .filter(word ->
                                        word.matches("[^-$][^=]*")
                                                && (word.contains("/") || word.contains(".")))
                                .distinct()
                                .limit(MAX_WORDS)
                                .anyMatch(word -> ofFile(word, intoScripts) != Use.NONE);
        return named ? Use.POSSIBLE : Use.NONE;
    }

    private Use ofFile(String name, boolean intoScripts) {
        try (Descriptor held = Descriptor.hold(Path.of(seen(name)))) {
            boolean code =
                    name.endsWith(".py")
                            || name.endsWith(".sh")
                            || EffectiveAccess.isExecutable(held.path());
            if (!code || !Files.isRegularFile(held.path()) || Files.size(held.path()) == 0) {
                return Use.NONE;
            }
            try (FileChannel file = FileChannel.open(held.path())) {
                ByteBuffer head = read(file, 0, MAX_BYTES);
                String text = text(head);
                if (text.startsWith(ELF_64)) {
                    return needsMpi(file, head) ? Use.CERTAIN : Use.NONE;
                }
                if (name.endsWith(".sh") || SHELL.matcher(text).lookingAt()) {
                    return intoScripts
                            ? ofShellText(COMMENT.matcher(text).replaceAll(""), false)
                            : Use.NONE;
                }
                if (IMPORT.matcher(text).find()) {
                    return Use.CERTAIN;
                }
                return text.contains("import mpi4py") || text.contains("from mpi4py")
                        ? Use.POSSIBLE
                        : Use.NONE;
            }
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException unreadable) {
            return Use.NONE;
        }
    }

    private static boolean needsMpi(FileChannel file, ByteBuffer header) throws IOException {
        int entryBytes = 56;
        ByteBuffer table = read(file, header.getLong(32), (long) header.getChar(56) * entryBytes);
        List<Segment> segments = new ArrayList<>();
        for (int at = 0; at < table.limit(); at += entryBytes) {
            segments.add(
                    new Segment(
                            table.getInt(at),
                            table.getLong(at + 8),
                            table.getLong(at + 16),
                            table.getLong(at + 32)));
        }
        Segment dynamic =
                segments.stream()
                        .filter(one -> one.type() == PT_DYNAMIC)
                        .findFirst()
                        .orElse(new Segment(0, 0, 0, 0));
        ByteBuffer entries = read(file, dynamic.offset(), dynamic.size());
        List<Long> needed = new ArrayList<>();
        long strings = 0;
        for (int at = 0; at < entries.limit(); at += 2 * Long.BYTES) {
            long value = entries.getLong(at + Long.BYTES);
            if (entries.getLong(at) == DT_NEEDED) {
                needed.add(value);
            } else if (entries.getLong(at) == DT_STRTAB) {
                strings = value;
            }
        }
        long offset = offset(segments, strings);
        for (long name : needed) {
            if (LIBRARY.matcher(text(read(file, offset + name, 64))).lookingAt()) {
                return true;
            }
        }
        return false;
    }

    private static long offset(List<Segment> segments, long address) {
        return segments.stream()
                .filter(one ->
                        one.type() == PT_LOAD
                                && address >= one.address()
                                && address < one.address() + one.size())
                .mapToLong(one -> address - one.address() + one.offset())
                .findFirst()
                .orElse(0);
    }

    private static ByteBuffer read(FileChannel file, long offset, long length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(length, 0, MAX_BYTES));
        file.read(bytes, offset);
        return bytes.flip().order(ByteOrder.LITTLE_ENDIAN);
    }

    private static String text(ByteBuffer bytes) {
        return new String(bytes.array(), 0, bytes.limit(), StandardCharsets.ISO_8859_1);
    }
}
