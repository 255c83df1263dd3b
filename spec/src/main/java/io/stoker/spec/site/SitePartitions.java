package io.stoker.spec.site;

import io.stoker.model.HostList;
import io.stoker.model.JobSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Makes a queue of each partition.
record SitePartitions(SiteLine settings, SiteNodes nodes, SiteAccounts accounts) {
    private static final int POINTS_PER_TIER = 100;

    void addTo(Map<String, SiteQueue> queues, List<SiteLine> conf) {
        List<SiteLine> lines = new ArrayList<>();
        var defaults = new SiteLine("");
        for (SiteLine line : conf) {
            // Slurm reads DEFAULT in any letter case, so no partition can have that name.
            if (line.is("PartitionName")
                    && SiteAccounts.name(line, "PartitionName").equalsIgnoreCase("DEFAULT")) {
                defaults.merge(line);
            } else if (line.is("PartitionName")) {
                lines.add(line.below(defaults));
            }
        }
        List<Long> tiers = lines.stream().map(SitePartitions::tier).distinct().sorted().toList();
        for (SiteLine line : lines) {
            SiteQueue queue = queue(line);
            if (tiers.size() > 1) {
                queue.set(
                        "--priority",
                        JobSpec.NORMAL_PRIORITY + POINTS_PER_TIER * tiers.indexOf(tier(line)));
            }
            queues.put(SiteAccounts.name(line, "PartitionName"), queue);
            if (line.take("Default").orElse("").equalsIgnoreCase("YES")) {
                queues.put(JobSpec.DEFAULT_QUEUE, queue);
            }
        }
    }

    private static long tier(SiteLine line) {
        return line.number("PriorityTier", "Priority").orElse(1L);
    }

    private SiteQueue queue(SiteLine line) {
        var queue = new SiteQueue();
        List<String> names = nodes.named(line);
        if (names.isEmpty() || !line.take("State").orElse("UP").equalsIgnoreCase("UP")) {
            queue.pause();
        }
        if (!names.isEmpty()) {
            queue.set("--nodes", HostList.of(names));
        }
        line.minutes("MaxTime").ifPresent(queue::maxTime);
        line.take("QOS")
                .ifPresent(name ->
                        accounts.qosLine(name)
                                .ifPresentOrElse(
                                        queue::limitsOfQos,
                                        () ->
                                                line.note(
                                                        "left out: no file defines this QOS",
                                                        "QOS")));
        line.minutes("DefaultTime").ifPresent(queue::defaultTime);
        line.number("DefMemPerGPU")
                .or(() -> settings.number("DefMemPerGPU"))
                .filter(mib -> mib > 0)
                .ifPresent(mib -> queue.set("--memory-per-gpu", mib + "Mi"));
        line.number("DefCpuPerGPU")
                .or(() -> settings.number("DefCpuPerGPU"))
                .filter(cores -> cores > 0)
                .ifPresent(cores -> queue.set("--cpus-per-gpu", cores));
        members(line, queue);
        return queue;
    }

    private void members(SiteLine line, SiteQueue queue) {
        List<String> groups = list(line, "AllowGroups");
        List<String> allowed = list(line, "AllowAccounts");
        if (!groups.isEmpty()) {
            queue.members(groups.stream().map(group -> "@" + group).toList(), line, "AllowGroups");
            if (!allowed.isEmpty()) {
                line.note("left out: the members are those of AllowGroups", "AllowAccounts");
            }
        } else if (!allowed.isEmpty()) {
            Set<String> users = new TreeSet<>(accounts.usersOf(allowed));
            queue.members(users, line, "AllowAccounts");
            if (accounts.isEmpty()) {
                line.note(
                        "nobody is a member, because the folder has no dump of sacctmgr",
                        "AllowAccounts");
            }
        }
    }

    private static List<String> list(SiteLine line, String key) {
        return line.take(key)
                .filter(text -> !text.equalsIgnoreCase("ALL"))
                .map(text -> List.of(text.split(",")))
                .orElse(List.of());
    }
}
