package io.stoker.cli.verb.attach;

import io.stoker.cli.core.Platform;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// This process's standard input, where it is a terminal. `stty` does the work, because native
/// calls would slow the start of every command.
final class LocalTerminal implements AutoCloseable {

    private static final String NAME_INPUT =
            "if [ -t 0 ]; then echo /dev/tty; elif [ /dev/fd/0 -ef /dev/null ]; then echo /dev/null; fi";

    private final String saved;
    private final Thread restore = new Thread(this::restore);

    private LocalTerminal(String saved) {
        this.saved = saved;
    }

    /// {@return what standard input is, such as `/dev/pts/3`; empty when it is no process's own}
    private static String input(Session session) {
        Optional<Path> link = session.caller().descriptor(0);
        if (link.isEmpty()) {
            return "";
        }
        try {
            return switch (session.platform()) {
                case LINUX -> Files.readSymbolicLink(link.get()).toString();
                case MACOS -> output(List.of("/bin/sh", "-c", NAME_INPUT));
                case WINDOWS ->
                        Terminal.isWindowsConsole(session.properties()) ? "/dev/console" : "";
            };
        } catch (IOException unknown) {
            return "";
        }
    }

    static boolean isInput(Session session) {
        return input(session).matches("/dev/(pts/\\d+|tty.*|console)");
    }

    /// {@return whether standard input can have anything, and reading it does not stop this
    /// process}
    static boolean hasInput(Session session) {
        if (isInput(session)) {
            return inForeground(session);
        }
        try {
            return session.caller().descriptor(0).isPresent()
                    ? !input(session).equals("/dev/null")
                    : session.in().available() > 0;
        } catch (IOException closed) {
            return false;
        }
    }

    /// {@return whether standard input is a terminal whose modes `stty` can set}
    static boolean hasModes(Session session) {
        return session.platform() != Platform.WINDOWS && isInput(session);
    }

    private static boolean inForeground(Session session) {
        if (session.platform() == Platform.WINDOWS) {
            return true;
        }
        try {
            if (session.platform() == Platform.MACOS) {
                String state =
                        output(
                                List.of(
                                        "ps",
                                        "-o",
                                        "stat=",
                                        "-p",
                                        "" + ProcessHandle.current().pid()));
                return state.isEmpty() || state.contains("+");
            }
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return fields[2].equals(fields[5]);
        } catch (IOException unknown) {
            return true;
        }
    }

    /// {@return standard input} From a terminal it is read only in the foreground, so that `bg`
    /// works.
    static InputStream stream(Session session) {
        return !isInput(session)
                ? session.in()
                : new java.io.FilterInputStream(session.in()) {
                    @Override
                    public int read(byte[] into, int offset, int length) throws IOException {
                        while (!inForeground(session)) {
                            java.util.concurrent.locks.LockSupport.parkNanos(200_000_000);
                        }
                        int count = super.read(into, offset, length);
                        return session.platform() == Platform.WINDOWS
                                ? endWithLineFeed(into, offset, count)
                                : count;
                    }
                };
    }

    /// {@return the length of a typed line, after its CRLF has become LF}
    private static int endWithLineFeed(byte[] line, int offset, int count) {
        int end = offset + count;
        if (count < 2 || line[end - 2] != '\r' || line[end - 1] != '\n') {
            return count;
        }
        line[end - 2] = '\n';
        return count - 1;
    }

    /// Passes every key on unchanged until [#close], or until this process ends.
    static LocalTerminal raw() throws IOException {
        return with("raw", "-echo");
    }

    static LocalTerminal with(String... modes) throws IOException {
        LocalTerminal terminal = new LocalTerminal(stty("-g"));
        Runtime.getRuntime().addShutdownHook(terminal.restore);
        stty(modes);
        return terminal;
    }

    /// {@return rows and columns}
    static String[] size() throws IOException {
        String size = stty("size");
        return (size.matches("[1-9]\\d* [1-9]\\d*") ? size : "24 80").split(" ");
    }

    /// Runs an action whenever the window changes its size.
    static void onResize(Runnable action) {
        // Java has no supported API for signals, and the compiler warns of a direct use of this
        // one.
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object proxy =
                    java.lang.invoke.MethodHandleProxies.asInterfaceInstance(
                            handler,
                            java.lang.invoke.MethodHandles.dropArguments(
                                    java.lang.invoke.MethodHandles.lookup()
                                            .bind(
                                                    action,
                                                    "run",
                                                    java.lang.invoke.MethodType.methodType(
                                                            void.class)),
                                    0,
                                    signal));
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance("WINCH"), proxy);
        } catch (ReflectiveOperationException missing) {
            // The remote terminal keeps its first size.
        }
    }

    private static String stty(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(words));
        return output(command);
    }

    private static String output(List<String> command) throws IOException {
        Process process =
                new ProcessBuilder(command).redirectInput(ProcessBuilder.Redirect.INHERIT).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                .strip();
    }

    private void restore() {
        try {
            stty(saved);
        } catch (IOException gone) {
            // The terminal is closed.
        }
    }

    @Override
    public void close() {
        restore();
        try {
            Runtime.getRuntime().removeShutdownHook(restore);
        } catch (IllegalStateException ending) {
            // The hook is running.
        }
    }
}
