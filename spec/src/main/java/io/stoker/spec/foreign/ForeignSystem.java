package io.stoker.spec.foreign;

import io.stoker.spec.sbatch.Note;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// Systems whose job descriptions can be read, beside Slurm.
public enum ForeignSystem {
    SKYPILOT,
    K8S,
    TORCHX,
    RAY;

    /// {@return its name as people type it}
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// {@return the job file that says the same}
    ///
    /// @param directory where relative paths of the file begin
    /// @param home what `~` means in them
    /// @throws ImportException when no job file can say the same
    public Imported read(String text, Path directory, Path home) {
        Imported read =
                switch (this) {
                    case SKYPILOT -> new SkyPilotTask(directory, home).read(Documents.read(text));
                    case K8S -> KubernetesJob.read(Documents.read(text));
                    case TORCHX -> TorchXApp.read(text);
                    case RAY -> RayJob.read(Documents.read(text));
                };
        List<Note> byLine = new ArrayList<>(read.notes());
        byLine.sort(Comparator.comparingInt(ForeignSystem::line));
        return new Imported(read.file(), byLine);
    }

    private static int line(Note note) {
        return Integer.parseInt(note.origin().substring("line ".length()));
    }
}
