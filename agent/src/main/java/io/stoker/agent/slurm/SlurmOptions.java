package io.stoker.agent.slurm;

import io.stoker.agent.slurm.CommandLine.Misuse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

    private static final Map<String, String> SYNONYMS =
            Map.of("accounts", "account", "fields", "format", "uid", "user", "jobname", "name");

    private SlurmOptions() {}

    /// {@return the options and words of one command}
    ///
    /// @param command its name, such as `squeue`
    /// @param words what stands behind the name
    /// @throws Misuse that says what is wrong, in the command's own words
    public static CommandLine parse(String command, List<String> words) throws Misuse {
        boolean query = !command.equals("srun");
        CommandLine line = CommandLine.parse(words, KNOWN.getOrDefault(command, List.of()), query);
        if (query) {
            SYNONYMS.forEach((other, name) ->
                    Optional.ofNullable(line.options().remove(other))
                            .ifPresent(value -> line.options().put(name, value)));
        }
        return line;
    }
}
