package io.stoker.cli.core;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.spec.json.JsonWriter;
import java.io.BufferedOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// The world a verb runs in: its outputs, environment and working directory. Tests make their own.
///
/// @param out data
/// @param err messages
/// @param environment the process's environment variables
/// @param properties the JVM's system properties that the launcher set
/// @param workingDirectory where relative paths begin
@RecordBuilder
public record Session(
        InputStream in,
        PrintStream out,
        PrintStream err,
        Terminal terminal,
        Map<String, String> environment,
        Map<String, String> properties,
        Path workingDirectory,
        Caller caller) {

    public Session {
        environment = Map.copyOf(environment);
        properties = Map.copyOf(properties);
    }

    /// A session of a program that has streams of its own.
    public Session(
            InputStream in,
            PrintStream out,
            PrintStream err,
            Terminal terminal,
            Map<String, String> environment,
            Map<String, String> properties,
            Path workingDirectory) {
        this(in, out, err, terminal, environment, properties, workingDirectory, Caller.NONE);
    }

    /// {@return a command's standard output or error}
    public static PrintStream printing(OutputStream bytes, boolean flushing) {
        return new PrintStream(new BufferedOutputStream(bytes), flushing, StandardCharsets.UTF_8);
    }

    /// {@return the same session without colour}
    public Session withoutColour() {
        return SessionBuilder.builder(this).terminal(terminal.plain()).build();
    }

    /// {@return the same session for a daemon, whose connections inside the cluster are direct}
    public Session withoutProxy() {
        var variables = new HashMap<>(environment);
        variables.put("no_proxy", "*");
        return SessionBuilder.builder(this).environment(variables).build();
    }

    /// {@return the same session, in which printed text cannot control the terminal}
    Session safe() {
        return SessionBuilder.builder(this)
                .out(new SafeOutput(rawOut(), terminal.outColour()))
                .err(new SafeOutput(rawErr(), terminal.errColour()))
                .build();
    }

    /// {@return standard output without that protection, for a job's own log}
    public PrintStream rawOut() {
        return out instanceof SafeOutput safe ? safe.raw() : out;
    }

    /// {@return standard error without that protection, for a progress line}
    public PrintStream rawErr() {
        return err instanceof SafeOutput safe ? safe.raw() : err;
    }

    /// {@return colours for standard output}
    public Ink ink() {
        return new Ink(terminal.outColour());
    }

    /// {@return colours for standard error}
    public Ink errInk() {
        return new Ink(terminal.errColour());
    }

    /// Says something to the person, on standard error.
    public void say(String message) {
        err.println(message);
    }

    /// Reports an error: in words on standard error, and with `-o json` also on standard output.
    ///
    /// @return its exit code
    public int fail(CliFailure failure) {
        say(errInk().red("error: ") + failure.words());
        if (out instanceof SafeOutput safe && safe.expectsJson()) {
            safe.printError(JsonWriter.line(failure.json()));
        }
        return failure.exitCode();
    }

    /// Names the text that closes a half-printed JSON document if an error comes; empty for none.
    public void endOnError(String text) {
        if (out instanceof SafeOutput safe) {
            safe.endOnError(text);
        }
    }

    /// {@return the name of who runs the verb, empty when nothing tells it}
    public String user() {
        // Lmod's profile exports an empty one where there was none.
        String named = environment.getOrDefault("USER", "");
        return named.isEmpty() ? System.getProperty("user.name", "") : named;
    }

    /// {@return the file a user named, from the working directory}
    public Path path(String name) {
        // A shell leaves the tilde of `--output=~/x` alone.
        return name.startsWith("~/")
                ? home().resolve("." + name.substring(1)).normalize()
                : workingDirectory.resolve(name);
    }

    public Platform platform() {
        return Platform.named(properties.getOrDefault("os.name", ""));
    }

    /// {@return the user's home folder, as OpenSSH and Python find it}
    public Path home() {
        String named =
                environment.getOrDefault(
                        platform() == Platform.WINDOWS ? "USERPROFILE" : "HOME", "");
        return path(named.isBlank() ? System.getProperty("user.home", ".") : named);
    }

    /// {@return a path that a user typed, with slashes for this system's separators}
    public String withSlashes(String path) {
        return path.replace(workingDirectory.getFileSystem().getSeparator(), "/");
    }
}
