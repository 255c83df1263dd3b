package io.stoker.agent;

import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The highest job number that this node has run, which outlasts the job's files. A controller that
/// was restored numbers its jobs above it.
final class HighestJob {
    private static final Logger LOG = LoggerFactory.getLogger(HighestJob.class);

    /// The number stands twice, so that a damaged digit cannot make the cluster skip numbers.
    private static final Pattern TEXT = Pattern.compile("(\\d{18}) \\1\n");

    private final Path file;
    private volatile long number;

    /// @param inFolders the highest among the node's folders; the file is not synced, and 0.4.0 has
    ///   none
    HighestJob(Path file, long inFolders) {
        this.file = file;
        this.number = Math.max(inFolders, read(file));
    }

    long number() {
        return number;
    }

    /// Only the queue of [DiskActions] calls it.
    void ran(long jobId) {
        if (jobId > number) {
            set(jobId);
        }
    }

    /// Writes in place: replacing a file makes ext4 flush it, for every small task.
    void set(long jobId) {
        number = jobId;
        String digits = String.valueOf(jobId);
        digits = "0".repeat(Math.max(0, 18 - digits.length())) + digits;
        try {
            Files.writeString(
                    file,
                    digits + " " + digits + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
        } catch (IOException failed) {
            LOG.debug("{} was not written", file, failed);
        }
    }

    private static long read(Path file) {
        try {
            Matcher text = TEXT.matcher(SmallFile.regularText(file, 64));
            return text.matches() ? Long.parseLong(text.group(1)) : 0;
        } catch (IOException missing) {
            return 0;
        }
    }
}
