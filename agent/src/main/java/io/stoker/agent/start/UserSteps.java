package io.stoker.agent.start;

import io.stoker.agent.account.NameService;
import io.stoker.agent.account.UnconfirmedUser;
import io.stoker.agent.sandbox.Bind;
import io.stoker.agent.sandbox.ChosenFolders;
import io.stoker.agent.sandbox.Enclosure;
import io.stoker.agent.sandbox.JobUser;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.access.IssuerUser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The steps for a job that runs as another user than the agent.
final class UserSteps {

    /// Lets the commands that look up an account or an image reach their own timeouts.
    static final long LOOKUP_MILLIS = 30_000;

    private UserSteps() {}

    record Account(NodeParts node) implements LaunchStep {
        @Override
        public String name() {
            return "the name service";
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            launch.waitsFor(launch.job().user(), LOOKUP_MILLIS);
            launch.user =
                    node.enclosure()
                            .assignUser(
                                    launch.directory,
                                    launch.job().user(),
                                    node.devices().groups(launch.order.allocation()));
            if (launch.job().labels().containsKey(IssuerUser.UNCONFIRMED)
                    && runsAsNamesake(launch)) {
                throw new UnconfirmedUser(launch.job().user());
            }
            launch.chosen = launch.user.map(one -> new ChosenFolders(one, node.enclosure()));
        }

        /// {@return whether the job would have the rights of this node's account of its user's
        /// name}
        private static boolean runsAsNamesake(Launch launch) throws IOException {
            String name = launch.job().user();
            return launch.user.isEmpty()
                    ? name.equals(System.getProperty("user.name"))
                    : new NameService(false)
                            .find(name)
                            .filter(own -> own.uid() == launch.user.get().uid())
                            .isPresent();
        }
    }

    record Ownership(Directories directories) implements LaunchStep {
        @Override
        public String name() {
            return OwnFolderSteps.NAME;
        }

        @Override
        public void setUp(Launch launch) throws IOException {
            if (launch.user.isEmpty()) {
                return;
            }
            boolean many = launch.restored.isPresent() || launch.unpacked;
            launch.waitsFor(launch.directory.path(), many ? JobUser.CHOWN_TIMEOUT.toMillis() : 0);
            var others = new ArrayList<>(List.of(directories.outputs(launch.order)));
            // A `checkpoint.path` keeps its owner.
            if (launch.job().checkpoint().path().isEmpty()) {
                others.add(launch.checkpoints);
            }
            launch.user.get().take(launch.directory, others);
        }
    }

    record Home() implements LaunchStep {
        @Override
        public String name() {
            return "its home directory";
        }

        @Override
        public void setUp(Launch launch) {
            if (launch.user.isPresent()) {
                launch.waitsFor(launch.user.get().account().home());
                launch.user
                        .get()
                        .name(
                                launch.variables,
                                launch.job().environment(),
                                launch.directory.work());
            }
        }
    }

    /// Refuses folders that the worker's own `/tmp` would hide.
    record PrivateTemporary(Enclosure enclosure) implements LaunchStep {
        @Override
        public String name() {
            return JobFolderSteps.WORKDIR;
        }

        @Override
        public void setUp(Launch launch) throws IOException, Program.NotRunnable {
            if (launch.image.isPresent()) {
                return;
            }
            launch.waitsFor(launch.work);
            enclosure.requireVisible("checkpoint.path", launch.checkpoints, launch.user);
            // Without a user it is entered before the mount, and stays usable.
            if (launch.user.isPresent()) {
                enclosure.requireVisible("workdir", launch.work, launch.user);
            }
        }

        @Override
        public Optional<Bind> mount(WorkerDirectory worker) {
            return enclosure.ownTmp(worker);
        }
    }
}
