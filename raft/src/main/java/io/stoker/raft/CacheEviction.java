package io.stoker.raft;

import java.lang.reflect.Field;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/// Avoids a deadlock in Ratis 3.3.0: `SegmentedRaftLog.close` joins its cache eviction thread under
/// the lock which that thread needs. A new term wakes the thread, so a leader that hands over and
/// stops can hang.
final class CacheEviction {

    private CacheEviction() {}

    /// Ends the thread. Call it before the log is closed. Ratis has no API for this.
    static void stop(RaftLog log) {
        try {
            Field field = SegmentedRaftLog.class.getDeclaredField("cacheEviction");
            field.setAccessible(true);
            ((AwaitToRun) field.get(log)).close();
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of Ratis has no cacheEviction", changed);
        }
    }
}
