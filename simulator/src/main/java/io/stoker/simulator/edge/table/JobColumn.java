package io.stoker.simulator.edge.table;

import java.util.List;
import java.util.stream.Stream;

/// What a column of a job table can mean, with its usual names, the preferred one first. Names are
/// compared in lower case and without punctuation.
public enum JobColumn {
    ID("id", "jobid jobidraw idjob id job jobnumber jobname name"),
    USER("user", "user username userid iduser uid owner usr"),
    SUBMIT(
            "submit",
            "submit submittime submitted submittedtime submittedat submission submissiontime submitdate timesubmit arrival arrivaltime queuedtimestamp queuedat created createdat createtime creationtime timestamp"),
    ELIGIBLE("eligible", "eligible eligibletime timeeligible"),
    START(
            "start",
            "start starttime started startedat startdate timestart starttimestamp begintime scheduledtime"),
    END(
            "end",
            "end endtime ended endedat enddate timeend endtimestamp finish finishtime finished finishedat completiontime completedat deletiontime"),
    DURATION(
            "duration",
            "elapsed elapsedraw duration runtime elapsedtime executiontime wallclockused"),
    WAIT("wait", "wait waittime waitingtime queuewait"),
    LIMIT(
            "limit",
            "timelimit timelimitraw timelimitr limit requestedtime reqtime wallclockreq requestedwalltime"),
    STATE("state", "state status jobstate"),
    RESOURCES("resources", "alloctres tresalloc tresallocstr reqtres tresreq tresreqstr"),
    GPUS(
            "gpus",
            "gpus gpunum numgpu numgpus ngpus ngpu gpucount numgpusalloc allocgpus gpusalloc numgpusreq reqgpus gpusreq gpusrequested gpurequest totalgpus allocgres reqgres gpu"),
    GPUS_PER_WORKER("gpusPerWorker", "gpusperworker gpuspernode plangpu gres"),
    WORKERS("workers", "workers instnum numworkers workernum"),
    NODES(
            "nodes",
            "nnodes allocnodes reqnodes nodenum numnodes nodecount nodesalloc numnodesalloc nodesused nodesreq nodes"),
    CPUS(
            "cpus",
            "ncpus alloccpus reqcpus cpus cpunum numcpu numcpus cpucount cpusreq numcoresalloc cores"),
    GPU_TYPE("gpuType", "gputype gpumodel"),
    ACCOUNT("account", "account vc project projectname team"),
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

    boolean isTime() {
        return isSpan() || this == SUBMIT || this == ELIGIBLE || this == START || this == END;
    }
}
