package io.stoker.agent;

import io.stoker.agent.core.Predecessor;
import io.stoker.agent.core.WitnessState;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.core.WorkerLimits;
import io.stoker.agent.notify.Voices;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.process.LeaseGuard;
import io.stoker.agent.process.ProcessWorkers;
import io.stoker.agent.process.WarmSpares;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.ExitTime;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.WorkerExitBuilder;
import io.stoker.model.checkpoint.CheckpointReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out what became of the workers that the agent before this one left.
///
/// @param hear hears a worker that lives from now on, from this offset of its words
/// @param keep sees to a checkpoint that a worker had saved before it ended
record Inheritance(
        AgentJournal journal,
        ProcessWorkers processes,
        Directories directories,
        Voices voices,
        ObjLongConsumer<WorkerKey> hear,
        BiConsumer<WorkerKey, CheckpointReport> keep) {
    private static final Logger LOG = LoggerFactory.getLogger(Inheritance.class);
    private static final Pattern WORKER = Pattern.compile("(\\d{1,18})\\.(\\d{1,18})\\.(\\d{1,9})");

    /// Adopts those that live, and writes down how the others ended. Report numbers go on from the
    /// clock, so that no number is used twice even where the last ones were not written down.
    Predecessor take(DataDirectory directory, WitnessState witnesses) throws IOException {
        Path data = directory.path();
        OptionalLong leaseLeftMillis = LeaseGuard.leftMillis(data);
        long leaseReadAt = LeaseGuard.now();
        recoverStarts();
        Map<WorkerKey, Boolean> unfinished = journal.started();
        for (WorkerKey key : unfinished.keySet()) {
            processes.devices().mps().adopt(key, WorkerDirectory.of(directories.workers(), key));
        }
        Map<WorkerKey, Predecessor.Found> alive = new LinkedHashMap<>();
        long report = Math.max(journal.nextReport(), System.currentTimeMillis() * 1_000);
        journal.countFrom(report);
        for (Map.Entry<WorkerKey, Boolean> worker : unfinished.entrySet()) {
            WorkerKey key = worker.getKey();
            switch (find(key, worker.getValue(), directory.isNew())) {
                case ProcessWorkers.Found.Alive(Predecessor.Found one) -> {
                    alive.put(key, one);
                    hear.accept(key, journal.readTo(key));
                }
                case ProcessWorkers.Found.Ended(WorkerExit exit) -> {
                    WorkerLimits limits = journal.limits().getOrDefault(key, WorkerLimits.NONE);
                    List<CheckpointReport> unread = lastWords(key);
                    long now = LeaseGuard.now();
                    for (CheckpointReport last : unread) {
                        // As the core has it: what was saved after the lease does not count.
                        if (leaseLeftMillis.isPresent()
                                && now - last.agoMillis()
                                        >= leaseReadAt
                                                + leaseLeftMillis.getAsLong()
                                                + limits.extraMillis()) {
                            LOG.warn("ignored a checkpoint of {}: its lease was over", key);
                            continue;
                        }
                        journal.checkpoint(key, last, report++);
                        keep.accept(key, last);
                    }
                    // What died with the agent or machine ran until the lease was last written.
                    processes
                            .exitTime(key)
                            .record(
                                    exit.cause() == Cause.NODE
                                            ? ExitTime.ageMillis(data.resolve("lease"))
                                            : 0);

                    journal.exit(key, explained(data, key, exit, limits), report++);
                }
            }
        }
        processes.devices().adopt(unfinished.keySet(), alive.keySet());
        LeaseGuard.killUnknown(data, alive.keySet());
        journal.flushOrLog();
        if (!unfinished.isEmpty()) {
            LOG.info(
                    "of {} workers the last agent left, {} still run and are adopted",
                    unfinished.size(),
                    alive.size());
        }
        Map<Long, Long> epochs = new LinkedHashMap<>();
        journal.ends().keySet().forEach(key -> epochs.merge(key.jobId(), key.epoch(), Math::max));
        return new Predecessor(
                report,
                alive,
                journal.unseen(),
                journal.ends(),
                epochs,
                journal.cluster(),
                journal.newestTerm(),
                leaseLeftMillis,
                journal.limits(),
                witnesses);
    }

    /// The controller starts the jobs of an earlier identity again, so their processes are killed
    /// as unknown before the node registers.
    private ProcessWorkers.Found find(WorkerKey key, boolean process, boolean newIdentity)
            throws IOException {
        if (process && !newIdentity) {
            return processes.adopt(key);
        }
        String why =
                process
                        ? "its node got a new identity, because the file incarnation was missing"
                        : "it ran inside the agent and died with it";
        return new ProcessWorkers.Found.Ended(new WorkerExit(137, Cause.NODE, why));
    }

    /// Gives a journal that is damaged, old or missing the workers of this boot back, from their
    /// folders. The controller would start their jobs again otherwise.
    private void recoverStarts() throws IOException {
        Set<WorkerKey> known = new HashSet<>(journal.started().keySet());
        known.addAll(journal.ends().keySet());
        String bootId = ProcessStat.bootId();
        try (var folders = Files.newDirectoryStream(directories.workers())) {
            for (Path folder : folders) {
                Matcher name = WORKER.matcher(String.valueOf(folder.getFileName()));
                if (!name.matches() || WarmSpares.isName(name.group())) {
                    continue;
                }
                var key =
                        new WorkerKey(
                                Long.parseLong(name.group(1)),
                                Long.parseLong(name.group(2)),
                                Integer.parseInt(name.group(3)));
                var directory = new WorkerDirectory(folder);
                if (!known.contains(key)
                        && !Files.isSymbolicLink(folder)
                        && !(journal.dropsEnds() && processes.exitTime(key).agoMillis() > 0)
                        && directory.spec().filter(one -> one.bootId().equals(bootId)).isPresent()
                        && directory.shim().isPresent()) {
                    LOG.warn("the agent's journal lacks {}; its folder is used instead", key);
                    journal.start(key, true);
                }
            }
        }
    }

    private List<CheckpointReport> lastWords(WorkerKey key) {
        return directories
                .places(key)
                .map(places -> voices.lastWords(key, places, journal.readTo(key)))
                .orElse(List.of());
    }

    private static WorkerExit explained(
            Path data, WorkerKey key, WorkerExit exit, WorkerLimits limits) {
        if (LeaseGuard.timedOut(data, key)) {
            return WorkerExitBuilder.builder(exit).cause(limits.cause()).refused(false).build();
        }
        return exit.code() != 0 && LeaseGuard.expired(data, key)
                ? new WorkerExit(
                        exit.code(),
                        Cause.NODE,
                        "killed at the end of its node's lease: the agent was not running")
                : exit;
    }
}
