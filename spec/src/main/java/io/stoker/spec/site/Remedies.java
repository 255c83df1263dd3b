package io.stoker.spec.site;

import java.util.List;
import java.util.Map;

/// Why a key of Slurm's files is left out, and what to use in its place.
final class Remedies {
    private static final List<Map.Entry<String, String>> ALL =
            List.of(
                    Map.entry(
                            "(Task|Srun)?(Prolog|Epilog).*",
                            "set the agent's `prolog` and `epilog`; their variables differ"),
                    Map.entry("HealthCheck.*", "set the agent's `healthCheck`"),
                    Map.entry("(Resume|Suspend).*", "use `stoker pool`"),
                    Map.entry("Mail.*", "set the controller's `notifyCommand`"),
                    Map.entry(
                            "(Def|Max)MemPer.*",
                            "a job that names no memory has no limit; a queue has --memory-per-gpu"),
                    Map.entry(
                            "JobSubmitPlugins|CliFilterPlugins",
                            "no plug-in runs; queues have admission rules"),
                    Map.entry(
                            "Priority.*|FairShare.*", "the order `multifactor` has fixed weights"),
                    Map.entry("Weight", "the placement policy chooses among nodes"),
                    Map.entry(
                            "(Allow|Deny)Qos|Default(QOS|WCKey)",
                            "a job may name any QOS of which its user is a member, and has `normal` otherwise"),
                    Map.entry("AdminLevel|Coordinator", "give roles with `stoker token create`"),
                    Map.entry(
                            "(Grp|Max|Min).*",
                            "this limit does not bind; queues limit GPUs, jobs, memory and time"),
                    Map.entry(
                            "Slurm.*|Auth.*|Cr(ed|ypto).*|Control.*|Backup.*|Accounting.*|Acct.*|Job(Acct|Comp|Container).*|State.*|Proctrack.*|TaskPlugin.*|SwitchType|Debug.*|.*Timeout|Port|File|Cores|Links|Flags|AutoDetect",
                            "only Slurm's daemons need it"));

    private Remedies() {}

    static String of(String key) {
        return ALL.stream()
                .filter(entry -> key.matches("(?i)" + entry.getKey()))
                .map(entry -> "left out: " + entry.getValue())
                .findFirst()
                .orElse("left out");
    }
}
