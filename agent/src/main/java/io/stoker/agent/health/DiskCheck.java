package io.stoker.agent.health;

import io.stoker.agent.os.DiskSpace;
import io.stoker.model.health.NodeCheck;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Judges whether the disk of the agent's directory has room for new work. One thread samples.
public final class DiskCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DiskCheck.class);

    private final Path directory;
    private volatile DiskSpace space = DiskSpace.UNKNOWN;
    private volatile String problem = "";

    public DiskCheck(Path directory) {
        this.directory = directory;
    }

    public void sample() {
        sampled(DiskSpace.of(directory));
    }

    void sampled(DiskSpace now) {
        boolean wasFull = !problem.isEmpty();
        String lacks = now.lacks(wasFull);
        space = now;
        problem =
                lacks.isEmpty()
                        ? ""
                        : "%s: too little free %s in %s"
                                .formatted(NodeCheck.DISK_FULL, lacks, directory);
        if (!wasFull && !lacks.isEmpty()) {
            LOG.error("{}; this node takes no new work until there is room", problem);
        } else if (wasFull && lacks.isEmpty()) {
            LOG.info("the disk of {} has room again", directory);
        }
    }

    public DiskSpace space() {
        return space;
    }

    /// {@return why the node should take no work; empty while there is room}
    public String problem() {
        return problem;
    }
}
