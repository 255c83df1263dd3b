package io.stoker.spec.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SlurmSiteTest {
    private static final String CONF =
            """
            ClusterName=hill AccountingStorageEnforce=limits,qos PriorityWeightQOS=10
            Include /etc/slurm/%c-nodes.conf
            Prolog=/etc/slurm/prolog.sh # a comment
            PartitionName=DEFAULT MaxTime=2-00:00:00
            PartitionName=gpu Nodes=g[01-02] Default=YES \\
              DefaultTime=30 OverSubscribe=FORCE
            PartitionName=cpu Nodes=c1 AllowAccounts=vision State=DOWN
            """;

    @TempDir Path folder;

    @BeforeEach
    void writeSite() throws IOException {
        Files.writeString(folder.resolve("slurm.conf"), CONF);
        Files.writeString(
                folder.resolve("hill-nodes.conf"),
                "NodeName=g[01-02] Sockets=2 CoresPerSocket=16 RealMemory=500000 Gres=gpu:8 Features=ib\nNodeName=c1 CPUs=64\n");
        Files.writeString(folder.resolve("gres.conf"), "NodeName=g[01-02] Name=gpu Type=h100\n");
        Files.writeString(
                folder.resolve("hill.cfg"),
                """
                QOS - 'high':Priority=10:MaxWallDurationPerJob=60
                Cluster - 'hill':QOS='normal'
                Parent - 'root'
                Account - 'lab':Description='a: b':GrpTRES=gres/gpu=12
                Parent - 'lab'
                Account - 'vision':Fairshare=3:GrpTRES=cpu=9,gres/gpu=4
                User - 'ada':DefaultAccount='lab'
                Parent - 'vision'
                User - 'ada':DefaultAccount='lab':QOS='+high'
                User - 'bo':DefaultAccount='vision'
                """);
    }

    @Test
    void partitionsAccountsAndQosBecomeQueues() throws IOException {
        assertThat(SlurmSite.read(folder).files().get(SlurmSite.SCRIPT).replace("'", ""))
                .contains(
                        "queue gpu --nodes g[01-02] --max-time 2880m --default-time 30m --members ada,bo --max-priority 500\n",
                        "queue default --nodes g[01-02] ",
                        "\"$stoker\" queue pause cpu\n",
                        "queue lab --members ada --quota 12 --borrow 0\n",
                        "queue lab/vision --members (ada),bo --weight 3 --max-gpus 4\n",
                        "queue qos/high --max-time 60m --members ada --priority 1500\n");
    }

    @Test
    void nodesBecomeSettingsAndASimulatedCluster() throws IOException {
        assertThat(SlurmSite.read(folder).files())
                .containsEntry(
                        "agents/g02.yaml",
                        "nodeName: \"g02\"\nnodeLabels: \"ib\"\ngpuNames: \"h100\"\nexpectedGpus: 8\n")
                .hasEntrySatisfying(
                        "nodes.csv", text -> assertThat(text).contains("g01,32000,500000,8,h100"));
    }

    @Test
    void whatIsLeftOutIsListedWithItsLine() throws IOException {
        assertThat(String.join("\n", SlurmSite.read(folder).leftOut()))
                .contains(
                        "slurm.conf:3: Prolog=/etc/slurm/prolog.sh: left out",
                        "slurm.conf:5: OverSubscribe=FORCE: left out",
                        "hill.cfg:6: GrpTRES=cpu=9,gres/gpu=4: left out in part")
                .doesNotContain("MaxTime");
    }

    @Test
    void anAccountMayRaiseAMaximumButNotALimitPerUser() throws IOException {
        Files.writeString(
                folder.resolve("hill.cfg"),
                """
                Account - 'lab':GrpJobs=5:MaxJobs=2:MaxWall=60
                Parent - 'lab'
                Account - 'vision':MaxWall=120
                """);
        SlurmSite site = SlurmSite.read(folder);

        assertThat(site.files().get(SlurmSite.SCRIPT).replace("'", ""))
                .contains("--max-time 120m --max-jobs-per-user 2 --no-inherit max-time");
        assertThat(site.leftOut())
                .filteredOn(line -> line.contains("accounts below"))
                .singleElement()
                .asString()
                .contains("hill.cfg:1: MaxJobs");
    }

    @Test
    void filesSavedOnWindowsReadTheSame() throws IOException {
        SlurmSite clean = SlurmSite.read(folder);
        for (String name :
                new String[] {"slurm.conf", "hill-nodes.conf", "gres.conf", "hill.cfg"}) {
            Path file = folder.resolve(name);
            Files.writeString(
                    file, Files.readString(file).replace("\n", "\r\n"), StandardCharsets.UTF_16);
        }
        assertThat(SlurmSite.read(folder)).isEqualTo(clean);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Include slurm.conf | each included once
                    Include gone.conf | slurm.conf:8: Include: there is no file gone.conf
                    NodeName=x CPUs=many | slurm.conf:8: CPUs: expected a whole number
                    NodeName=../x | slurm.conf:8: NodeName: expected
                    PartitionName=p Nodes=x9 | which x9 lacks
                    PartitionName=$(id) Nodes=c1 | slurm.conf:8: PartitionName: expected a name
                    some words | slurm.conf:8: expected Key=value
                    """)
    void aWrongLineIsNamed(String line, String message) throws IOException {
        Files.writeString(folder.resolve("slurm.conf"), CONF + line);
        assertThatThrownBy(() -> SlurmSite.read(folder)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AllowQos=admin",
                "DenyQos=low",
                "DenyAccounts=guests",
                "AllowAccounts=lab",
                "ReqResv=true",
                "AllocNodes=login1"
            })
    void aLostAccessRulePausesItsQueueAndIsListedFirst(String rule) throws IOException {
        Files.delete(folder.resolve("hill.cfg"));
        Files.writeString(
                folder.resolve("slurm.conf"),
                "Prolog=x\nSlurmUser=a\nSlurmdPort=1\nNodeName=n\nPartitionName=p Nodes=n MaxNodes=2 "
                        + rule);
        SlurmSite site = SlurmSite.read(folder);
        assertThat(site.files().get(SlurmSite.SCRIPT)).contains("queue pause p\n");
        assertThat(site.leftOut().getFirst()).startsWith("access: slurm.conf:5: " + rule);
        assertThat(site.leftOut().get(1)).startsWith("limit: slurm.conf:5: MaxNodes");
        assertThat(site.leftOut().getLast()).startsWith("harmless: 2 keys");
    }

    @Test
    void nodesKeepTheNamesOfUnlikeCardsTheirFirstSwitchAndRoomForJobs() throws IOException {
        Files.writeString(folder.resolve("slurm.conf"), "NodeName=n Gres=gpu:big:2,gpu:small:1");
        Files.writeString(
                folder.resolve("gres.conf"),
                "Name=gpu Type=big File=/dev/nvidia[1-2]\nName=gpu Type=small File=/dev/nvidia0");
        Files.writeString(
                folder.resolve("topology.conf"), "SwitchName=a Nodes=n\nSwitchName=b Nodes=n");
        SlurmSite site = SlurmSite.read(folder);
        assertThat(site.files().get("agents/n.yaml")).contains("gpuNames: \"small=0,big=1+2\"");
        assertThat(site.files().get("nodes.csv")).contains("n,12000,67108864,3,small,a,");
        assertThat(site.leftOut()).anyMatch(line -> line.startsWith("topology.conf: line 2"));
    }

    @Test
    void reportsMisspeltKeywords() throws IOException {
        Files.writeString(
                folder.resolve("slurm.conf"),
                CONF.replace("limits,qos", "limit,qos").replace("=YES", "=Y")
                        + "PreemptMode=REQUEU\nSchedulerType=sched/backfill\n");

        assertThat(String.join("\n", SlurmSite.read(folder).leftOut()))
                .contains("found 'limit'", "found 'Y'", "found 'REQUEU'")
                .doesNotContain("found 'qos'", "SchedulerType");
    }
}
