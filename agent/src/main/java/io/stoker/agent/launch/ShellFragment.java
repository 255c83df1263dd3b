package io.stoker.agent.launch;

import java.util.List;

/// Shell text that runs in front of a worker's program. It finds its own arguments first in `$@`,
/// and shifts them away. Its variables begin with `_`, so that it overwrites none of the job's.
///
/// @param name what its shell is called in a list of processes, after `stoker-`
/// @param supervises whether it runs `"$@"` itself and exits, instead of leaving that to its shell
public record ShellFragment(String name, String text, List<String> arguments, boolean supervises) {

    /// {@return one that prepares the process, and lets its shell continue}
    public static ShellFragment preparing(String name, String text, Object... arguments) {
        return new ShellFragment(name, text, words(arguments), false);
    }

    /// {@return one that stays beside the program}
    public static ShellFragment supervising(String name, String text, Object... arguments) {
        return new ShellFragment(name, text, words(arguments), true);
    }

    private static List<String> words(Object... arguments) {
        return List.of(arguments).stream().map(Object::toString).toList();
    }
}
