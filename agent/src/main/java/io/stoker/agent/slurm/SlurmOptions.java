package io.stoker.agent.slurm;

import io.stoker.agent.slurm.CommandLine.Misuse;
import io.stoker.spec.sbatch.Fate;
import io.stoker.spec.sbatch.SbatchOption;
import io.stoker.spec.sbatch.SbatchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Options of Slurm's commands, inside a job and outside; those of `sbatch` are the controller's.
public final class SlurmOptions {
    private static final Map<String, List<CommandLine.Option>> KNOWN =
            Map.of(
                    "squeue",
                    CommandLine.known(
                            """
                            a:all u:user= :me j:jobs= n:name= p:partition= t:states= h:noheader
                            o:format= O:Format= r:array l:long w:nodelist= M:clusters= A:account=
                            q:qos= R:reservation= S:sort= :start :noconvert :local :hide v:verbose
                            P:priority :federation :expand-patterns
                            """),
                    "sinfo",
                    CommandLine.known(
                            """
                            a:all N:Node l:long s:summarize R:list-reasons h:noheader n:nodes=
                            o:format= O:Format= p:partition= t:states= e:exact M:clusters= S:sort=
                            d:dead r:responding :noconvert :local :hide v:verbose
                            """),
                    "sacct",
                    CommandLine.known(
                            """
                            a:allusers u:user+ j:jobs+ :name+ r:partition+ s:state+ S:starttime=
                            E:endtime= o:format+ e:helpformat b:brief n:noheader p:parsable
                            P:parsable2 :delimiter= X:allocations D:duplicates T:truncate
                            M:clusters= :noconvert :units= l:long A:accounts+ q:qos+ N:nodelist=
                            :array :local L:allclusters v:verbose :fields+ :uid+ :expand-patterns
                            :federation W:wckeys+
                            """),
                    "scontrol",
                    CommandLine.known("o:oneliner d:details a:all Q:quiet v:verbose M:clusters="),
                    "scancel",
                    CommandLine.known(
                            """
                            u:user= :me n:name= :jobname= p:partition= t:state= Q:quiet v:verbose
                            f:full b:batch s:signal= A:account= q:qos= R:reservation= :wckey=
                            w:nodelist= M:clusters= :ctld H:hurry
                            """));

    /// Options of Slurm's manual pages that have no counterpart here.
    private static final Map<String, List<CommandLine.Option>> UNSUPPORTED =
            Map.of(
                    "squeue",
                            CommandLine.known(
                                    ":array-unique i:iterate= L:licenses= :sibling s:steps? :json? :yaml?"),
                    "sacct",
                            CommandLine.known(
                                    """
                                    x:associations= B:batch-script c:completion C:constraints= :env-vars f:file=
                                    F:flags= g:gid= :group= :json? i:nnodes= I:ncpus= R:reason= K:timelimit-max=
                                    k:timelimit-min= :use-local-uid :whole-hetjob? :yaml?
                                    """),
                    "scancel", CommandLine.known("i:interactive :sibling="));

    /// Variables that give options, behind the command's name and an underscore.
    private static final Map<String, String> VARIABLES =
            Map.of(
                    "squeue",
                            "ACCOUNT=account NAMES=name PARTITION=partition QOS=qos SORT=sort STATES=states USERS=user FORMAT=format FORMAT2=Format ARRAY=array",
                    "sacct", "FORMAT=format",
                    "scancel",
                            "ACCOUNT=account NAME=name PARTITION=partition QOS=qos STATE=state USER=user WCKEY=wckey BATCH=batch FULL=full INTERACTIVE=interactive");

    private static final Map<String, String> SYNONYMS =
            Map.of(
                    "accounts",
                    "account",
                    "fields",
                    "format",
                    "uid",
                    "user",
                    "jobname",
                    "name",
                    "wckeys",
                    "wckey");

    private SlurmOptions() {}

    /// {@return the options and words of one command}
    ///
    /// @param command its name, such as `squeue`
    /// @param words what stands behind the name
    /// @throws Misuse that says what is wrong, in the command's own words
    public static CommandLine parse(String command, List<String> words) throws Misuse {
        return parse(command, words, Map.of());
    }

    /// {@return the same, with the options that variables such as `SQUEUE_FORMAT` give}
    public static CommandLine parse(
            String command, List<String> words, Map<String, String> environment) throws Misuse {
        List<CommandLine.Option> unsupported = UNSUPPORTED.getOrDefault(command, List.of());
        List<CommandLine.Option> known = new ArrayList<>(KNOWN.getOrDefault(command, List.of()));
        known.addAll(unsupported);
        CommandLine line = CommandLine.parse(words, known, !command.equals("srun"));
        SYNONYMS.forEach((other, name) ->
                Optional.ofNullable(line.options().remove(other))
                        .ifPresent(value -> line.options().put(name, value)));
        inherit(command, line, environment);
        for (CommandLine.Option option : unsupported) {
            if (line.has(option.name())) {
                throw new Misuse("--%s: not supported; leave it out".formatted(option.name()));
            }
        }
        return line;
    }

    /// {@return what a command prints for `--help` or `--usage`; empty for other words, and for
    /// `srun`}
    public static Optional<String> help(String command, List<String> words) {
        boolean letter = words.equals(List.of("-h")) && command.matches("sbatch|sacct|scontrol");
        boolean asked =
                letter || words.equals(List.of("--help")) || words.equals(List.of("--usage"));
        if (!asked || command.equals("srun")) {
            return Optional.empty();
        }
        Stream<String> options =
                command.equals("sbatch")
                        ? SbatchOptions.all().stream()
                                .filter(one -> one.fate() != Fate.REFUSED)
                                .map(SbatchOption::usage)
                        : KNOWN.getOrDefault(command, List.of()).stream().map(SlurmOptions::usage);
        return Optional.of(
                options.collect(
                        Collectors.joining("\n  ", "Options of " + command + ":\n  ", "\n")));
    }

    private static String usage(CommandLine.Option option) {
        return (option.letter() == ' ' ? "" : "-" + option.letter() + ", ")
                + "--"
                + option.name()
                + (option.value() == CommandLine.Value.NONE ? "" : "=VALUE");
    }

    private static void inherit(String command, CommandLine line, Map<String, String> environment) {
        if (!VARIABLES.containsKey(command)) {
            return;
        }
        boolean formatted =
                Stream.of("format", "Format", "long", "brief", "start").anyMatch(line::has);
        for (String pair : VARIABLES.get(command).split(" ")) {
            String[] names = pair.split("=");
            String option = names[1];
            String value =
                    environment.getOrDefault(command.toUpperCase(Locale.ROOT) + "_" + names[0], "");
            boolean off =
                    option.matches("array|batch|full|interactive")
                            && value.matches("(?i)f|false|0|no");
            boolean overridden =
                    formatted && option.equalsIgnoreCase("format")
                            || option.equals("user") && line.has("me");
            if (!value.isEmpty() && !off && !overridden) {
                line.options().putIfAbsent(option, value);
            }
        }
    }
}
