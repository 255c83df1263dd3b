package io.stoker.agent.setup;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Judges whether the text of a `setup` shows all that it depends on. It does if it calls only the
/// shell, standard tools, package managers, and shell scripts of which the same holds. Any other
/// program may read its worker's variables, unless `env -i` starts it.
final class SetupPrograms {
    private static final int MAX_TEXTS = 50;

    private static final Set<String> PREFIXES =
            names("if then else elif fi do done while until ! { } time command exec sudo nice");
    private static final Set<String> TOOLS =
            names(
                    """
                    : [ [[ test true false case esac break continue return exit shift local readonly unset read wait
                    echo printf pwd umask ulimit hash type which popd deactivate sleep date id whoami uname hostname nproc
                    ls mkdir rmdir rm mv ln touch chmod chown mktemp stat readlink realpath dirname basename du df sync
                    head tail tee wc cut tr sort uniq seq grep sed diff cmp patch md5sum sha256sum dd truncate
                    gzip gunzip bzip2 xz zstd curl wget git scp aws gsutil gcloud rclone hf huggingface-cli
                    cc gcc g++ clang clang++ nvcc ldconfig module ml apt apt-get dnf yum apk virtualenv rustup
                    """);
    private static final Set<String> INSTALLERS =
            names("pip pipx uv poetry pdm pipenv conda mamba micromamba pixi spack cargo go");

    /// Their arguments are inputs.
    private static final Set<String> READERS = names("cat tar unzip for");

    private static final Set<String> WRITERS =
            names("curl wget scp aws gsutil gcloud rclone mv ln rm tee touch sed mkdir");

    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)\\w+\\+?=.*");
    private static final Pattern SHELL_SCRIPT = Pattern.compile("#!.{0,80}\\b(ba|da)?sh\\b");
    private static final Pattern HOOK =
            Pattern.compile("eval \"?\\$\\([\\w/.~$-]*(conda|mamba) shell[\\w .=-]*\\)\"?");

    private final Function<String, Optional<String>> scripts;
    private final UnaryOperator<String> expand;
    private final Set<String> functions = new HashSet<>();
    private final List<String> texts = new ArrayList<>();
    private final List<String> read = new ArrayList<>();
    private final Set<String> copied = new LinkedHashSet<>();
    private final Set<String> written = new HashSet<>();
    private Optional<String> doubt = Optional.empty();
    private boolean movedOn;

    /// @param scripts gives the text of a file
    /// @param expand fills in the variables that are known
    SetupPrograms(
            String text, Function<String, Optional<String>> scripts, UnaryOperator<String> expand) {
        this.scripts = scripts;
        this.expand = expand;
        if (!follow(text)) {
            doubt("Stoker cannot tell which variables it reads");
        }
    }

    private static Set<String> names(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    /// {@return why the `setup` may depend on more than it names}
    Optional<String> doubt() {
        return doubt;
    }

    /// {@return all shell texts that it runs}
    List<String> texts() {
        return texts;
    }

    /// {@return the arguments that it reads and does not write itself}
    List<String> inputs() {
        return read.stream().filter(one -> !written.contains(one)).toList();
    }

    /// {@return those of the inputs that it copies}
    List<String> copied() {
        return copied.stream().filter(one -> !written.contains(one)).toList();
    }

    private boolean follow(String text) {
        if (texts.size() == MAX_TEXTS || text.contains("${!")) {
            return false;
        }
        texts.add(text);
        var shell = new ShellCommands(HOOK.matcher(text).replaceAll(":"));
        functions.addAll(shell.functions);
        shell.written.forEach(one -> written.add(expand.apply(one)));
        for (List<String> words : shell.commands) {
            List<String> command = withoutPrefixes(words);
            if (!command.isEmpty() && !isKnown(command)) {
                doubt("Stoker cannot tell what `%s` reads".formatted(command.getFirst()));
            }
        }
        if (shell.background && shell.commands.stream().noneMatch(one -> one.contains("wait"))) {
            doubt("it starts a process in the background");
        }
        return true;
    }

    private void doubt(String why) {
        doubt = doubt.or(() -> Optional.of(why));
    }

    private static List<String> withoutPrefixes(List<String> words) {
        if (Collections.indexOfSubList(words, List.of("command", "-v")) >= 0) {
            return List.of();
        }
        return words.stream()
                .dropWhile(one -> PREFIXES.contains(one) || ASSIGNMENT.matcher(one).matches())
                .toList();
    }

    private boolean isKnown(List<String> command) {
        List<String> arguments = command.stream().skip(1).map(expand).toList();
        String path = expand.apply(command.getFirst());
        if (functions.contains(path)) {
            return true;
        }
        if (path.contains("/") && !path.matches(".*(bin|shims)/[^/]+")) {
            return followScript(path, true);
        }
        String name = path.replaceFirst(".*/", "").replaceFirst("^(python|pip)[\\d.]+$", "$1");
        if (isKnownTool(name, arguments)) {
            // Its text may name variables, as that of a site's wrapper does.
            read.addAll(path.contains("/") ? List.of(path) : List.of());
            return true;
        }
        return path.contains("/") && followScript(path, true);
    }

    private boolean isKnownTool(String name, List<String> arguments) {
        if (INSTALLERS.contains(name) || READERS.contains(name)) {
            read.addAll(arguments);
            return !arguments.contains("run") && !arguments.contains("exec");
        }
        if (TOOLS.contains(name)) {
            written.addAll(WRITERS.contains(name) ? arguments : List.of());
            return true;
        }
        return !arguments.isEmpty() && isKnownUse(name, arguments.getFirst(), arguments);
    }

    private boolean isKnownUse(String name, String first, List<String> arguments) {
        return switch (name) {
            case "cd", "pushd" -> {
                movedOn = true;
                yield true;
            }
            case "cp", "rsync", "install" -> {
                read.addAll(arguments);
                copied.addAll(arguments);
                written.add(arguments.getLast());
                yield true;
            }
            case "set", "export" -> !first.equals("-p");
            case "awk", "jq", "find" ->
                    !String.join(" ", arguments)
                            .matches("(?s).*(ENV|\\benv\\b|system|-exec|-ok).*");
            case "npm", "yarn", "pnpm" -> names("ci i install").contains(first);
            case "python" -> isKnownPython(arguments);
            case ".", "source" ->
                    first.matches(".*/(activate|conda\\.sh)") || followScript(first, false);
            case "sh", "bash" -> followShell(arguments);
            case "env" -> first.equals("-i");
            default -> false;
        };
    }

    private boolean isKnownPython(List<String> arguments) {
        if (arguments.size() < 2 || !arguments.getFirst().equals("-m")) {
            return names("-V --version").contains(arguments.getFirst());
        }
        String module = arguments.get(1);
        return names("venv ensurepip virtualenv").contains(module)
                || INSTALLERS.contains(module) && isKnownTool(module, arguments);
    }

    private boolean followShell(List<String> arguments) {
        List<String> options = arguments.stream().takeWhile(one -> one.startsWith("-")).toList();
        if (options.size() == arguments.size()
                || options.stream().anyMatch(one -> !one.matches("-[ceux]+"))) {
            return false;
        }
        String operand = arguments.get(options.size());
        return options.stream().anyMatch(one -> one.contains("c"))
                ? follow(operand)
                : followScript(operand, false);
    }

    private boolean followScript(String path, boolean executed) {
        if (movedOn && !path.startsWith("/") || written.contains(path)) {
            return false;
        }
        read.add(path);
        return scripts.apply(path)
                .filter(text -> !executed || SHELL_SCRIPT.matcher(text).lookingAt())
                .map(this::follow)
                .orElse(false);
    }
}
