package io.stoker.agent.sandbox;

import io.stoker.agent.account.Account;
import io.stoker.agent.account.NameService;
import io.stoker.agent.container.Engine;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/// Decides which account a job runs as on this node. Safe for any thread.
public final class JobUsers {
    /// This node has no account for a job's submitter; another node may have one.
    public static final class UnknownAccount extends IOException {
        private static final long serialVersionUID = 1;

        UnknownAccount(String name) {
            super(
                    "jobUser: this node has no account '%s'; create it on every node, or submit under the name of one"
                            .formatted(name));
        }
    }

    private final Confinement confinement;
    private final boolean root = Engine.root();
    private final NameService names;

    public JobUsers(Confinement confinement) {
        this.confinement = confinement;
        this.names = new NameService(confinement.asSubmitter());
    }

    /// {@return the user that a submitter's jobs run as; empty for the agent's own}
    ///
    /// @throws IOException when this node cannot confine workers as its owner wants it
    /// @throws Program.NotRunnable when the account is one that runs no jobs
    public Optional<JobUser> of(String submitter) throws IOException, Program.NotRunnable {
        if (!root && (confinement.privateTmp() || !confinement.user().isEmpty())) {
            throw new IOException(
                    "%s: expected an agent that runs as root; start it so, or leave the setting out"
                            .formatted(confinement.privateTmp() ? "privateTmp" : "jobUser"));
        }
        if (!confinement.asSubmitter()) {
            return fixed();
        }
        Account account = names.find(submitter).orElseThrow(() -> new UnknownAccount(submitter));
        if (NameService.isSystem(account) && !confinement.systemUsers().contains(submitter)) {
            throw new Program.NotRunnable(
                    126,
                    "user: '%s' is a system account (uid %d), and this node runs no jobs as one; submit from a personal account, or list it in the agent's systemUsers"
                            .formatted(submitter, account.uid()));
        }
        return Optional.of(new JobUser(account, true));
    }

    /// {@return the user that a worker was started as, also by an earlier agent}
    public Optional<JobUser> of(WorkerDirectory directory) throws IOException {
        Optional<Account> recorded = directory.account();
        if (root && directory.ofUnrecordedUser()) {
            int owner = (int) Files.getAttribute(directory.work(), "unix:uid");
            recorded =
                    Optional.of(
                            names.lookUp(String.valueOf(owner))
                                    .orElseThrow(() -> new UnknownAccount(String.valueOf(owner))));
        }
        return recorded.map(account -> new JobUser(account, confinement.asSubmitter()));
    }

    private Optional<JobUser> fixed() throws IOException {
        String name = confinement.user();
        if (name.isEmpty()) {
            return Optional.empty();
        }
        Optional<Account> found = name.matches("\\d+") ? names.lookUp(name) : names.find(name);
        return Optional.of(
                new JobUser(
                        found.orElseThrow(() ->
                                new IOException(
                                        "jobUser: this node has no user '%s'; create it, or name another"
                                                .formatted(name))),
                        false));
    }
}
