package io.stoker.spec.sbatch;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Which of its submitter's variables a job gets, as `--export` says: all of them, unless it says
/// otherwise.
///
/// What belongs to the place of the submission stays there: the terminal, the session, an enclosing
/// job. So does what looks like a secret, because a job's variables can be read by others.
///
/// @param variables by name
/// @param secrets names of those that were held back
/// @param functions names of exported functions of the shell, which no job can get; none where
///   `BASH_ENV` names the file that defines them
record PassedOn(SortedMap<String, String> variables, List<String> secrets, List<String> functions) {

    private static final Set<String> WORDS = Set.of("ALL", "NONE", "NIL");
    private static final Pattern FUNCTION = Pattern.compile("BASH_FUNC_(.+)(%%|\\(\\))");
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    private static final Pattern SECRET =
            Pattern.compile(
                    "(?i).*(SECRET|PASSWORD|PASSWD|PASSPHRASE|CREDENTIAL).*"
                            + "|(.*_)?(TOKEN|API_?KEY|ACCESS_KEY|PRIVATE_KEY)S?(_.*)?");

    /// Names, and beginnings of names, of what belongs to a place.
    private static final Pattern PLACE =
            Pattern.compile(
                    "_|PWD|OLDPWD|SHLVL|HOSTNAME|TERM|COLUMNS|LINES|TMPDIR|DISPLAY|WAYLAND_DISPLAY|XAUTHORITY|STY|INVOCATION_ID"
                            + "|(SSH_|TMUX|XDG_|DBUS_|SUDO_|STOKER_|SLURM|PET_|TORCHELASTIC_|NVIDIA_VISIBLE_).*"
                            + "|CUDA_VISIBLE_DEVICES|MASTER_ADDR|MASTER_PORT|(LOCAL_|GROUP_|ROLE_)?(RANK|WORLD_SIZE)");

    /// {@return what `--export` lets through}
    ///
    /// @param export its value, such as `ALL`, `NONE` or `ALL,LR=0.1,HF_HOME`
    /// @param environment of the submitter
    static PassedOn of(String export, Map<String, String> environment) {
        SortedMap<String, String> variables = new TreeMap<>();
        List<String> words = List.of(export.split(","));
        List<String> secrets = List.of();
        List<String> functions = List.of();
        if (words.contains("ALL")) {
            if (!environment.containsKey("BASH_ENV")) {
                functions = environment.keySet().stream().flatMap(PassedOn::function).toList();
            }
            environment.forEach((name, value) -> {
                if (NAME.matcher(name).matches() && !PLACE.matcher(name).matches()) {
                    variables.put(name, value);
                }
            });
            secrets =
                    variables.keySet().stream()
                            .filter(one -> SECRET.matcher(one).matches())
                            .toList();
            variables.keySet().removeAll(secrets);
        }
        for (String word : words) {
            int equals = word.indexOf('=');
            String name = equals < 0 ? word : word.substring(0, equals);
            if (equals > 0) {
                variables.put(name, word.substring(equals + 1));
            } else if (!WORDS.contains(word) && environment.containsKey(name)) {
                variables.put(name, environment.getOrDefault(name, ""));
            }
        }
        List<String> named = List.copyOf(variables.keySet());
        secrets = secrets.stream().filter(one -> !named.contains(one)).toList();
        return new PassedOn(variables, secrets, functions);
    }

    /// {@return the name of the function that `BASH_FUNC_module%%` holds}
    private static Stream<String> function(String variable) {
        Matcher matcher = FUNCTION.matcher(variable);
        return matcher.matches() ? Stream.of(matcher.group(1)) : Stream.of();
    }
}
