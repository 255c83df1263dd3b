package io.stoker.agent;

/// Waits for what other processes do, with a bound.
final class Processes {
    private Processes() {}

    static boolean alive(long pid) {
        return ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false) && !zombie(pid);
    }

    /// A process whose parent does not collect it stays in the table, dead.
    private static boolean zombie(long pid) {
        try {
            String stat =
                    java.nio.file.Files.readString(java.nio.file.Path.of("/proc/" + pid + "/stat"));
            return stat.substring(stat.lastIndexOf(')') + 2).startsWith("Z");
        } catch (java.io.IOException gone) {
            return true;
        }
    }

    static void awaitGone(long pid) {
        TestWaits.await().alias("the end of process " + pid).until(() -> !alive(pid));
    }
}
