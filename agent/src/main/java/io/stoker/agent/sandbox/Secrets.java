package io.stoker.agent.sandbox;

import io.stoker.model.JobSpec;
import io.stoker.model.access.UserSecret;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.regex.Pattern;

/// What jobs may know and nobody else: one file for each secret, `USER/NAME`, which an
/// administrator puts on the node. A job names it; its value never leaves the node.
///
/// @param folder where the files lie
public record Secrets(Path folder) {

    /// Linux passes no longer variable to a program.
    private static final int MAX_BYTES = 128 << 10;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_@-][A-Za-z0-9._@+-]*");

    /// Gives the variables that name a secret its value.
    ///
    /// @param user whose job it is: he has no secrets but his own
    /// @throws Program.NotRunnable when there is no such secret
    public void settle(SortedMap<String, String> variables, String user)
            throws IOException, Program.NotRunnable {
        List<String> named =
                variables.keySet().stream().filter(key -> key.startsWith(JobSpec.SECRET)).toList();
        if (!named.isEmpty() && user.contains(":")) {
            // His host can make a token in his name at any time.
            throw Program.NotRunnable.onAnyNode(
                    126,
                    "secrets: %s is a guest, and guests have none; ask an administrator of the cluster for a token in a name of your own"
                            .formatted(user));
        }
        for (String key : named) {
            String name = Objects.requireNonNull(variables.remove(key));
            if (name.contains(" ")) {
                // The controller sends a reason in place of a secret that it cannot deliver.
                throw Program.NotRunnable.onAnyNode(126, "secrets: " + name);
            }
            Path file = folder.resolve(user).resolve(name);
            boolean there =
                    NAME.matcher(user).matches()
                            && NAME.matcher(name).matches()
                            && Files.isRegularFile(file);
            if (!there) {
                throw new Program.NotRunnable(
                        UserSecret.MISSING_CODE,
                        "secrets: user %s has no secret %s on this node; set it with `stoker secret set %2$s`, or an administrator puts it into %3$s"
                                .formatted(user, name, file));
            }
            try {
                variables.put(
                        key.substring(JobSpec.SECRET.length()),
                        SmallFile.text(file, MAX_BYTES).stripTrailing());
            } catch (SmallFile.TooLargeException large) {
                throw new Program.NotRunnable(126, "secrets: " + large.getMessage());
            }
        }
    }
}
