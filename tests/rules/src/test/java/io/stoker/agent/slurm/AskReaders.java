package io.stoker.agent.slurm;

import io.stoker.agent.account.UserFiles;
import io.stoker.spec.sbatch.Misuse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Lets the fuzz test reach readers that are not public.
public final class AskReaders {

    private AskReaders() {}

    /// Reads a command whose words and variables are these bytes.
    public static Object ask(Path folder, byte[] bytes) throws IOException, Misuse {
        for (String name : List.of("words", "environment")) {
            Files.write(folder.resolve(name), bytes);
        }
        Files.writeString(folder.resolve("directory"), "/home/ana\n");
        return Ask.read(folder, UserFiles.AGENT).words().getFirst();
    }

    /// Reads a command that is honest but for where it was called.
    public static Object place(Path folder, byte[] bytes) throws IOException, Misuse {
        for (String name : List.of("words", "environment")) {
            Files.writeString(folder.resolve(name), "squeue\0");
        }
        Files.write(folder.resolve("directory"), bytes);
        return Ask.read(folder, UserFiles.AGENT);
    }
}
