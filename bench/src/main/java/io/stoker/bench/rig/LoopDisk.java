package io.stoker.bench.rig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A small file system in a file, which can be filled without harm to anybody else. Needs root.
///
/// @param folder where it is mounted
record LoopDisk(Path folder) {

    /// Makes and mounts one; its file lies beside the folder.
    static LoopDisk mount(Path folder) throws IOException, InterruptedException {
        String image = Files.createDirectories(folder) + ".img";
        SystemCommand.run("mkfs.ext4", "-q", "-F", "-m", "0", image, "1G");
        SystemCommand.run("mount", "-o", "loop", image, folder.toString());
        return new LoopDisk(folder);
    }

    /// Takes all room that is left.
    void fill() throws IOException, InterruptedException {
        try {
            SystemCommand.run("fallocate", "--length", "1G", folder.resolve("filler").toString());
        } catch (IOException full) {
            if (Files.getFileStore(folder).getUsableSpace() > 1 << 20) {
                throw full;
            }
        }
    }

    void free() throws IOException {
        Files.delete(folder.resolve("filler"));
    }

    void unmount() throws IOException {
        try {
            SystemCommand.run("umount", "--lazy", folder.toString());
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }
}
