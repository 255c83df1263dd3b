package io.stoker.simulator.edge.table;

import java.util.List;
import java.util.stream.Stream;

/// What a column of a job table can mean, with its usual names, the preferred one first. Names are
/// compared in lower case and without punctuation.
public enum JobColumn {
    ID("id", "jobid jobidraw idjob id job jobnumber jobname name"),
    USER("user", "user username userid iduser uid owner jobowner usr"),
    SUBMIT(
            "submit",
            "submit submittime submitted submittedtime submittedat submission submissiontime submitdate timesubmit arrival arrivaltime queuedtimestamp queuedat qtime ctime created createdat createtime creationtime timestamp"),
    ELIGIBLE("eligible", "eligible eligibletime timeeligible etime"),
    START(
            "start",
            "start starttime started startedat startdate timestart starttimestamp begintime scheduledtime stime"),
    END(
            "end",
            "end endtime ended endedat enddate timeend endtimestamp finish finishtime finished finishedat completiontime completedat deletiontime obittime"),
    DURATION(
            "duration",
            "elapsed elapsedraw duration runtime elapsedtime executiontime wallclockused resourcesusedwalltime"),
    WAIT("wait", "wait waittime waitingtime queuewait"),
    LIMIT(
            "limit",
            "timelimit timelimitraw timelimitr limit requestedtime reqtime wallclockreq requestedwalltime resourcelistwalltime runtimelimit"),
    STATE("state", "state status jobstate stat"),
    RESOURCES("resources", "alloctres tresalloc tresallocstr reqtres tresreq tresreqstr"),
    GPUS(
            "gpus",
            "gpus gpunum numgpu numgpus ngpus ngpu gpucount numgpusalloc allocgpus gpusalloc numgpusreq reqgpus gpusreq gpusrequested gpurequest totalgpus resourcelistngpus allocgres reqgres gpu"),
    GPUS_PER_WORKER("gpusPerWorker", "gpusperworker gpuspernode plangpu gres"),
    WORKERS("workers", "workers instnum numworkers workernum"),
    NODES(
            "nodes",
            "nnodes allocnodes reqnodes nodenum numnodes nodecount nodesalloc numnodesalloc nodesused nodesreq resourcelistnodect nodect nexechost numexhosts nodes"),
    CPUS(
            "cpus",
            "ncpus alloccpus reqcpus cpus cpunum numcpu numcpus cpucount cpusreq numcoresalloc resourcelistncpus cores"),
    GPU_TYPE("gpuType", "gputype gpumodel"),
    ACCOUNT("account", "account vc project projectname projname team"),
    PARTITION("partition", "partition queuename queue"),
    QOS("qos", "qos"),
    PRIORITY("priority", "priority"),
    CONSTRAINTS("constraints", "constraints");

    private final String key;
    private final String names;

    JobColumn(String key, String names) {
        this.key = key;
        this.names = names;
    }

    /// {@return its key under `workload.columns`}
    public String key() {
        return key;
    }

    public static List<String> keys() {
        return Stream.of(values()).map(JobColumn::key).toList();
    }

    List<String> names() {
        return List.of(names.split(" "));
    }

    boolean isSpan() {
        return this == DURATION || this == WAIT || this == LIMIT;
    }

    boolean isInstant() {
        return this == SUBMIT || this == ELIGIBLE || this == START || this == END;
    }

    boolean isTime() {
        return isSpan() || isInstant();
    }
}
