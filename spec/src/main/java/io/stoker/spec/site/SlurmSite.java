package io.stoker.spec.site;

import io.stoker.model.JobSpec;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import io.stoker.spec.site.Finding.Kind;
import io.stoker.spec.slurm.TopologyConf;
import io.stoker.spec.text.ShellText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a folder with a Slurm site's files becomes.
///
/// @param files texts by their relative paths
/// @param leftOut a line for each value that was left out, or that the result only comes near
public record SlurmSite(
        SortedMap<String, String> files, List<String> leftOut, int nodes, int queues) {
    public static final String SCRIPT = "queues.sh";
    public static final String LEFT_OUT = "left-out.txt";
    private static final String TOPOLOGY = "topology.conf";

    /// @throws IllegalArgumentException that names the file, the line and the remedy
    public static SlurmSite read(Path given) throws IOException {
        Path folder = given.toAbsolutePath().normalize();
        if (!Files.isRegularFile(folder.resolve("slurm.conf"))) {
            throw new IllegalArgumentException(
                    "expected a folder with slurm.conf, such as /etc/slurm, found none in "
                            + given);
        }
        var input = new SiteFiles(folder);
        List<SiteLine> conf = input.conf("slurm.conf", "");
        var settings = new SiteLine("slurm.conf");
        conf.stream()
                .filter(line ->
                        Stream.of(
                                        "NodeName",
                                        "PartitionName",
                                        "NodeSet",
                                        "FrontendName",
                                        "DownNodes")
                                .noneMatch(line::is))
                .forEach(settings::merge);
        var nodes =
                new SiteNodes(
                        conf, input.conf("gres.conf", settings.take("ClusterName").orElse("")));
        if (nodes.all().isEmpty()) {
            throw new IllegalArgumentException(
                    "slurm.conf: expected a line with NodeName, found none; copy the files that it includes too");
        }
        Optional<String> topology = input.text(TOPOLOGY);
        List<Finding> notes = new ArrayList<>();
        List<Path> dumps = new ArrayList<>();
        var rules = new SitePolicy(settings);
        var accounts = new SiteAccounts(others(input, dumps, notes), rules);
        var qos = new SiteQos(rules, accounts);
        Map<String, SiteQueue> queues = new LinkedHashMap<>();
        new SitePartitions(rules, nodes, accounts, qos.maxPoints()).addTo(queues, conf, notes);
        accounts.addTo(queues, notes);
        qos.addTo(queues, notes);

        var files = new TreeMap<String, String>();
        Map<String, String> policy = rules.keys(!accounts.isEmpty());
        nodes.all().forEach(node -> files.put("agents/" + node.name() + ".yaml", agent(node)));
        topology.ifPresent(text -> files.put(TOPOLOGY, text));
        files.put(SCRIPT, script(queues, policy, topology.isPresent()));
        var experiment = new SiteExperiment(nodes.all(), dumps.stream().findFirst());
        files.put(
                "nodes.csv",
                experiment.nodeTable(locations(topology.orElse(""), notes), rules.countsMemory()));
        files.put("experiment.yaml", experiment.text(policy) + experiment.queueKeys(queues));
        List<String> leftOut =
                Finding.report(
                        Stream.concat(
                                        input.lines().stream().flatMap(SiteLine::report),
                                        notes.stream())
                                .toList());
        files.put(
                LEFT_OUT, leftOut.stream().map(line -> line + "\n").collect(Collectors.joining()));
        return new SlurmSite(files, leftOut, nodes.all().size(), queues.size());
    }

    private static Map<String, TopologyConf.Location> locations(String text, List<Finding> notes) {
        try {
            return TopologyConf.read(
                    text, warning -> notes.add(Finding.of(Kind.OTHER, TOPOLOGY, warning)));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(TOPOLOGY + ": " + wrong.getMessage(), wrong);
        }
    }

    /// {@return the lines of `sacctmgr`} Its files and that of `sacct` are known by their content.
    private static List<SiteLine> others(SiteFiles input, List<Path> dumps, List<Finding> notes)
            throws IOException {
        List<SiteLine> lines = new ArrayList<>();
        for (Path file : input.others()) {
            String head = SiteFiles.head(file);
            if (SiteFiles.isDump(head)) {
                lines.addAll(input.dump(file));
            } else if (SiteFiles.isQosTable(head)) {
                lines.addAll(input.qosTable(file));
            } else if (dumps.isEmpty() && isOfJobs(head)) {
                dumps.add(file);
            } else {
                notes.add(
                        Finding.of(
                                Kind.OTHER,
                                input.name(file),
                                "not read: it is no dump of sacctmgr, and not the first of sacct with Submit, Elapsed, State and GPUs in AllocTRES"));
            }
        }
        return lines;
    }

    private static boolean isOfJobs(String head) {
        String header =
                head.lines()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .findFirst()
                        .orElse("");
        return head.contains("gres/gpu")
                && Stream.of("JobID", "Submit", "State", "Elapsed|End", "(Alloc|Req)TRES")
                        .allMatch(column -> header.matches("(?i).*\\b(" + column + ").*"));
    }

    private static String quoted(String text) {
        return JsonWriter.line(new Json.Str(text));
    }

    private static String agent(SiteNodes.Node node) {
        return "nodeName: "
                + quoted(node.name())
                + "\n"
                + (node.address().isEmpty() ? "" : "nodeAddress: " + quoted(node.address()) + "\n")
                + (node.features().isEmpty()
                        ? ""
                        : "nodeLabels: " + quoted(String.join(",", node.features())) + "\n")
                + (node.resources().isEmpty()
                        ? ""
                        : "nodeResources: " + quoted(String.join(",", node.resources())) + "\n")
                + (node.gpuNames().isEmpty() ? "" : "gpuNames: " + quoted(node.gpuNames()) + "\n")
                + (node.gpus() == 0 || node.sliced()
                        ? ""
                        : (node.type().equals("virtual") ? "gpus: " : "expectedGpus: ")
                                + node.gpus()
                                + "\n");
    }

    private static String script(
            Map<String, SiteQueue> queues, Map<String, String> policy, boolean topology) {
        var text =
                new StringBuilder(
                        """
                        #!/bin/sh
                        # Makes the queues and policies of a Slurm site. Run it as an administrator; it can run again.
                        set -eu
                        stoker=${STOKER:-stoker}
                        queue() { if "$stoker" queue show "$1" >/dev/null 2>&1; then "$stoker" queue set "$@"; else "$stoker" queue create "$@"; fi; }

                        """);
        policy.forEach((key, value) ->
                text.append(key.equals("order") ? "\"$stoker\" policy " : " ")
                        .append(key)
                        .append('=')
                        .append(value));
        text.append(
                topology
                        ? "\n\"$stoker\" topology set \"$(dirname \"$0\")/" + TOPOLOGY + "\"\n"
                        : "\n");
        queues.forEach((name, queue) -> {
            if (!queue.isEmpty() || !name.equals(JobSpec.DEFAULT_QUEUE)) {
                text.append("queue ")
                        .append(ShellText.quoted(name))
                        .append(' ')
                        .append(queue.isEmpty() ? "--weight 1" : ShellText.line(queue.words()))
                        .append('\n');
            }
            text.append(
                    queue.isPaused()
                            ? "\"$stoker\" queue pause " + ShellText.quoted(name) + "\n"
                            : "");
        });
        return text.toString();
    }
}
