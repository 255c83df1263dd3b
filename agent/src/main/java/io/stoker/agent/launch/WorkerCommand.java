package io.stoker.agent.launch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A program with what runs in front of it, built from the inside out. Fragments that follow each
/// other share one shell, because each further program costs a small task about a millisecond.
public final class WorkerCommand {

    /// The fragments of the outermost shell, in the order in which they run.
    private final List<ShellFragment> shell;

    private final List<String> program;

    private WorkerCommand(List<ShellFragment> shell, List<String> program) {
        this.shell = shell;
        this.program = program;
    }

    public static WorkerCommand of(List<String> argv) {
        return new WorkerCommand(List.of(), argv);
    }

    /// {@return the command that runs a fragment, and then this one}
    public WorkerCommand after(ShellFragment fragment) {
        return fragment.supervises()
                ? new WorkerCommand(List.of(fragment), words())
                : new WorkerCommand(
                        Stream.concat(Stream.of(fragment), shell.stream()).toList(), program);
    }

    /// {@return this command as the last arguments of other programs, such as `setpriv`}
    public WorkerCommand after(List<String> programs) {
        return wrapped(argv -> Stream.concat(programs.stream(), argv.stream()).toList());
    }

    /// A wrapper that changes nothing leaves the shell open to further fragments.
    public WorkerCommand wrapped(UnaryOperator<List<String>> wrapper) {
        List<String> before = words();
        List<String> wrapped = wrapper.apply(before);
        return wrapped.equals(before) ? this : of(wrapped);
    }

    /// A shell has the name of its last fragment, which is the one that may stay.
    public List<String> words() {
        if (shell.isEmpty()) {
            return program;
        }
        ShellFragment last = shell.getLast();
        String text =
                shell.stream().map(ShellFragment::text).collect(Collectors.joining())
                        + (last.supervises() ? "" : "exec \"$@\"\n");
        var words = new ArrayList<>(List.of("/bin/sh", "-c", text, "stoker-" + last.name()));
        shell.forEach(fragment -> words.addAll(fragment.arguments()));
        words.addAll(program);
        return words;
    }
}
