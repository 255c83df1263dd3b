package io.stoker.spec.slurm;

import io.stoker.spec.sbatch.CommandLine;
import io.stoker.spec.sbatch.Fate;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SbatchOption;
import io.stoker.spec.sbatch.SbatchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Options of Slurm's commands, inside a job and outside.
public final class SlurmOptions {
    /// The commands that the controller answers.
    public static final List<String> COMMANDS =
            List.of(
                    "sbatch",
                    "squeue",
                    "scancel",
                    "sinfo",
                    "sacct",
                    "scontrol",
                    "sacctmgr",
                    "sshare",
                    "sprio",
                    "sstat",
                    "seff");

    /// The letter `h` means help only where the command has no other use for it.
    private static final List<SbatchOption> COMMON = options("h:help :usage V:version");

    private static final Map<String, List<SbatchOption>> KNOWN =
            Map.of(
                    "squeue",
                    options(
                            """
                            a:all u:user= :users= :me j:jobs= n:name= p:partition= t:states= h:noheader
                            o:format= O:Format= r:array l:long w:nodelist= M:clusters= A:account=
                            q:qos= R:reservation= S:sort= :start :noconvert :local :hide v:verbose
                            P:priority :federation :expand-patterns :json? :only-job-state :array-unique
                            """),
                    "sinfo",
                    options(
                            """
                            a:all N:Node l:long s:summarize R:list-reasons h:noheader n:nodes=
                            o:format= O:Format= p:partition= t:states= e:exact M:clusters= S:sort=
                            d:dead :json? :federation r:responding :noconvert :local :hide v:verbose
                            """),
                    "sacct",
                    options(
                            """
                            a:allusers u:user+ j:jobs+ :name+ r:partition+ s:state+ S:starttime=
                            E:endtime= o:format+ e:helpformat b:brief n:noheader p:parsable
                            P:parsable2 :delimiter= X:allocations D:duplicates T:truncate
                            M:clusters= :noconvert :units= l:long A:accounts+ q:qos+ N:nodelist=
                            :array :local L:allclusters v:verbose :fields+ :uid+ :expand-patterns
                            :federation W:wckeys+ :json?
                            """),
                    "scontrol",
                    options(
                            "o:oneliner d:details a:all Q:quiet v:verbose M:clusters= :json? :local :hide F:future"),
                    "sacctmgr",
                    options(
                            "n:noheader p:parsable P:parsable2 s:associations i:immediate Q:quiet r:readonly v:verbose"),
                    "sshare",
                    options(
                            "A:accounts+ a:all l:long M:clusters= m:partition n:noheader o:format+ p:parsable P:parsable2 u:users+ U:Users v:verbose e:helpformat"),
                    "sprio",
                    options(
                            "h:noheader j:jobs= l:long M:clusters= n:norm o:format= p:partition= S:sort= u:user= v:verbose w:weights :local :federation"),
                    "sstat",
                    options(
                            "a:allsteps e:helpformat j:jobs+ n:noheader :noconvert o:format+ :fields+ p:parsable P:parsable2 v:verbose"),
                    "scancel",
                    options(
                            """
                            u:user= :me n:name= :jobname= p:partition= t:state= Q:quiet v:verbose
                            f:full b:batch s:signal= A:account= q:qos= R:reservation= :wckey=
                            w:nodelist= M:clusters= :ctld H:hurry
                            """));

    /// Options of Slurm's manual pages that have no counterpart here.
    private static final Map<String, List<SbatchOption>> UNSUPPORTED =
            Map.of(
                    "squeue", options("i:iterate= L:licenses= :sibling s:steps? :yaml?"),
                    "sacct",
                            options(
                                    """
                                    x:associations= B:batch-script c:completion C:constraints= :env-vars f:file=
                                    F:flags= g:gid= :group= i:nnodes= I:ncpus= R:reason= K:timelimit-max=
                                    k:timelimit-min= :use-local-uid :whole-hetjob? :yaml?
                                    """),
                    "scancel", options("i:interactive :sibling="));

    /// Variables that give options, behind the command's name and an underscore.
    private static final Map<String, String> VARIABLES =
            Map.of(
                    "squeue",
                    "ACCOUNT=account NAMES=name PARTITION=partition QOS=qos SORT=sort STATES=states USERS=user FORMAT=format FORMAT2=Format ARRAY=array",
                    "sacct",
                    "FORMAT=format",
                    "sinfo",
                    "FORMAT=format PARTITION=partition SORT=sort",
                    "sprio",
                    "FORMAT=format",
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
                    "users",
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
        List<SbatchOption> unsupported = UNSUPPORTED.getOrDefault(command, List.of());
        List<SbatchOption> known = new ArrayList<>(known(command));
        known.addAll(unsupported);
        known.addAll(COMMON);
        CommandLine line = CommandLine.parse(words, known, !command.equals("sbatch"));
        SYNONYMS.forEach((other, name) ->
                Optional.ofNullable(line.options().remove(other))
                        .ifPresent(value -> line.options().put(name, value)));
        inherit(command, line, environment);
        for (SbatchOption option : unsupported) {
            if (line.has(option.name())) {
                throw new Misuse("--%s: not supported; leave it out".formatted(option.name()));
            }
        }
        return line;
    }

    /// {@return whether a command other than `sbatch` reads a variable}
    public static boolean reads(String command, String variable) {
        return variable.startsWith(command.toUpperCase(Locale.ROOT) + "_")
                || variable.matches("TZ|SLURM_(TIME_FORMAT|JOB_NODELIST)");
    }

    static String help(String command) {
        return Stream.concat(
                        known(command).stream()
                                .filter(one -> one.fate() != Fate.REFUSED)
                                .map(SbatchOption::usage),
                        Stream.of("-V, --version"))
                .collect(Collectors.joining("\n  ", "Usage: " + command + " [OPTIONS]\n  ", "\n"));
    }

    private static List<SbatchOption> known(String command) {
        return command.equals("sbatch")
                ? SbatchOptions.all()
                : KNOWN.getOrDefault(command, List.of());
    }

    private static List<SbatchOption> options(String text) {
        return CommandLine.known(text, Fate.MAPPED, "");
    }

    private static void inherit(String command, CommandLine line, Map<String, String> environment) {
        if (!VARIABLES.containsKey(command)) {
            return;
        }
        boolean formatted =
                Stream.of("format", "Format", "long", "brief", "start", "summarize", "list-reasons")
                        .anyMatch(line::has);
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
