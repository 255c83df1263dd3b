package io.stoker.spec.foreign;

import io.stoker.spec.sbatch.Note;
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
    /// @param name of the file, for messages
    public Imported read(String text, String name) {
        Imported read =
                switch (this) {
                    case SKYPILOT -> SkyPilotTask.read(Documents.read(text, name));
                    case K8S -> KubernetesJob.read(Documents.read(text, name));
                    case TORCHX -> TorchXApp.read(text, name);
                    case RAY -> RayJob.read(Documents.read(text, name));
                };
        List<Note> byLine = new ArrayList<>(read.notes());
        byLine.sort(Comparator.comparingInt(ForeignSystem::line));
        return new Imported(read.file(), byLine);
    }

    private static int line(Note note) {
        return Integer.parseInt(note.origin().substring("line ".length()));
    }
}
