package io.stoker.agent.sandbox;

import io.stoker.agent.container.Container.Mount;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The folders of its job that one container finds on the node. For one thread.
public final class ContainerFolders {
    private final Optional<ChosenFolders> chosen;
    private final List<Path> inputs;
    private final List<Mount> first = new ArrayList<>();
    private final List<Mount> last = new ArrayList<>();

    /// @param chosen present where jobs run as another user
    /// @param inputs the outputs of the jobs that the worker's job has waited for
    public ContainerFolders(Optional<ChosenFolders> chosen, List<Path> inputs) {
        this.inputs = inputs;
        this.chosen = chosen;
    }

    Optional<ChosenFolders> chosen() {
        return chosen;
    }

    /// Adds those of a worker.
    ///
    /// @param hasWork whether the image or a mount has `work`
    /// @param variables the worker's; they get the names that folders have inside
    /// @return the name of `work` inside
    public Path add(
            Order.StartWorker order,
            Directories directories,
            WorkerDirectory directory,
            boolean hasWork,
            Path work,
            Path checkpoints,
            SortedMap<String, String> variables)
            throws IOException, Program.NotRunnable {
        boolean there = hasWork || work.startsWith(directory.path());
        Path start = there ? work : addChosen("workdir", work, true);
        Path saves = checkpoints;
        if (order.spec().checkpoint().path().isEmpty()) {
            last.add(Mount.shared(checkpoints));
        } else {
            saves = addChosen("checkpoint.path", checkpoints, true);
            variables.put("STOKER_CHECKPOINT_DIR", saves.toString());
        }
        last.add(Mount.shared(directories.outputs(order)));
        last.add(Mount.shown(directories.tools()));
        SetupCache.entries(directory).stream().map(Mount::shared).forEach(last::add);
        inputs.stream().filter(Files::exists).map(Mount::shown).forEach(last::add);
        Path from = Path.of(variables.getOrDefault("STOKER_RESUME_FROM", ""));
        if (from.isAbsolute() && !from.startsWith(saves) && directory.files().exists(from)) {
            variables.put(
                    "STOKER_RESUME_FROM", addChosen("STOKER_RESUME_FROM", from, false).toString());
        }
        return start;
    }

    private Path addChosen(String field, Path path, boolean writable)
            throws IOException, Program.NotRunnable {
        if (chosen.isEmpty()) {
            last.add(new Mount(path, path, writable));
            return path;
        }
        try {
            Path real = chosen.get().user().files().access(path::toRealPath);
            OwnTmp.requireOutside(field, real);
            // In front, so that what may only be read does not cover what may be written.
            first.addFirst(chosen.get().mount(real, writable));
            return real;
        } catch (FileSystemException moved) {
            // A job can bring this about, and must not make its node look broken.
            throw new Program.NotRunnable(
                    126,
                    "image: expected '%s' to stay in reach while its container starts; name another folder"
                            .formatted(path));
        }
    }

    /// {@return these and the worker's own, in the order in which they are mounted}
    ///
    /// What another user chose comes first: root must not make its places in folders that are open
    /// to that user.
    List<Mount> around(List<Mount> own) {
        List<Mount> all = new ArrayList<>(first);
        all.addAll(own);
        all.addAll(last);
        return all;
    }
}
