package io.stoker.model.route;

import io.stoker.model.Workload;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Where the engines of the manual read their keys.
final class KnownEngines {
    /// Between two words of a list, or of one command in a shell's text.
    private static final String SPACE = "(?:[ \\t\\x00]|\\\\\\n)++";

    private static final String WORD_END = "(?![^\\s\\x00])";

    /// TGI and its sibling for embeddings read `API_KEY`, which other programs use for other keys.
    private static final Pattern READS_API_KEY =
            Pattern.compile(
                    "text-generation-(?:launcher|router)|tgi-entrypoint|text-embeddings-router");

    /// SGLang reads no variable. A model that is no option must stay the first argument.
    private static final Pattern SGLANG =
            Pattern.compile(
                    "(?:-m%1$ssglang\\.launch_server|\\bsglang%1$sserve(?:%1$s[^-\\s\\x00][^\\s\\x00;&|]*+)?)%2$s"
                            .formatted(SPACE, WORD_END));

    private static final String SGLANG_OPTION = "--api-key";

    /// SGLang refuses to start with two such files.
    private static final Pattern SGLANG_CONFIG = Pattern.compile("--config(?![\\w-])");

    private static final Pattern TRITON = Pattern.compile("\\btritonserver(?=" + SPACE + "--)");

    /// Triton refuses to start if an API is restricted twice.
    private static final String TRITON_OPTION = "--http-restricted-api";

    private static final String TRITON_APIS =
            "metadata,inference,shared-memory,model-config,model-repository,statistics,trace,logging";

    private KnownEngines() {}

    /// Every replica gets those of vLLM and llama.cpp, because a script may start the engine.
    static List<String> variables(Workload workload) {
        return READS_API_KEY.matcher(command(workload)).find()
                ? List.of("VLLM_API_KEY", "LLAMA_API_KEY", "API_KEY")
                : List.of("VLLM_API_KEY", "LLAMA_API_KEY");
    }

    /// {@return the workload with the key as the first option of SGLang or Triton} An `--api-key`
    /// of the user comes later, and wins.
    static Workload withKeyOption(Workload workload, String key) {
        Workload keyed = withWords(workload, SGLANG, List.of(SGLANG_OPTION, key));
        return command(workload).contains(TRITON_OPTION)
                ? keyed
                : withWords(
                        keyed,
                        TRITON,
                        List.of(
                                TRITON_OPTION
                                        + "="
                                        + TRITON_APIS
                                        + ":Authorization=Bearer "
                                        + key));
    }

    /// {@return a command's words with a file in place of SGLang's option of [#withKeyOption]}
    static List<String> withKeyFile(List<String> words, String key, String file) {
        String command = String.join("\0", words);
        if (SGLANG_CONFIG.matcher(command).find()) {
            return words;
        }
        String escaped = file.replaceAll("[^\\w/.-]", "\\\\$0");
        String changed =
                command.replace("\0" + SGLANG_OPTION + "\0" + key, "\0--config\0" + file)
                        .replace(" " + SGLANG_OPTION + " " + key, " --config " + escaped);
        return List.of(changed.split("\0", -1));
    }

    /// No argument of a program can hold the character that separates them here.
    private static String command(Workload workload) {
        return switch (workload) {
            case Workload.Exec exec -> String.join("\0", exec.argv());
            case Workload.Script script -> script.text();
            default -> "";
        };
    }

    private static Workload withWords(Workload workload, Pattern after, List<String> words) {
        String asList = "\0" + String.join("\0", words);
        String asText = asList.replace(" ", "\\ ").replace('\0', ' ');
        String command = command(workload);
        // A list may hold a shell's text, as after `bash -c`.
        String changed =
                after.matcher(command)
                        .replaceAll(found -> {
                            boolean inList =
                                    found.group().contains("\0")
                                            || command.startsWith("\0", found.end());
                            return "$0" + Matcher.quoteReplacement(inList ? asList : asText);
                        });
        return switch (workload) {
            case Workload.Exec _ -> new Workload.Exec(List.of(changed.split("\0", -1)));
            case Workload.Script script -> new Workload.Script(changed, script.arguments());
            default -> workload;
        };
    }
}
