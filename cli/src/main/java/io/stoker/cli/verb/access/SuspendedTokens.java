package io.stoker.cli.verb.access;

import io.stoker.model.access.AccessToken;
import io.stoker.model.access.AccessTokenBuilder;
import io.stoker.model.command.Command;
import io.stoker.model.edge.AtomicFile;
import io.stoker.protocol.CommandCodec;
import io.stoker.protocol.MalformedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The tokens and keys of a backup. Some may have been revoked since, so a restore leaves them out
/// of the state and in a file of the data directory, whose name tells how far they are.
public final class SuspendedTokens {
    /// No controller has started on the directory.
    public static final String RESTORED = "tokens.restored";

    /// A controller has started without them.
    public static final String SUSPENDED = "tokens.suspended";

    /// The leader is asked to create them, and then deletes the file.
    public static final String RESUMED = "tokens.resumed";

    private SuspendedTokens() {}

    /// Stores those that have not expired, except browsers' sessions.
    ///
    /// @return how many
    public static int suspend(Path data, List<AccessToken> all, long now) throws IOException {
        List<AccessToken> valid =
                all.stream()
                        .filter(one ->
                                !one.expired(now)
                                        && !one.note().startsWith(AccessToken.SESSION_NOTE))
                        .toList();
        Set<String> ids = valid.stream().map(AccessToken::id).collect(Collectors.toSet());
        // A key outlives a maker that has expired, but can only be created after one that exists.
        List<AccessToken> ordered =
                valid.stream()
                        .map(one ->
                                ids.contains(one.madeBy())
                                        ? one
                                        : AccessTokenBuilder.builder(one).madeBy("").build())
                        .sorted(Comparator.comparing(one -> !one.madeBy().isEmpty()))
                        .toList();
        if (!ordered.isEmpty()) {
            write(data.resolve(RESTORED), ordered);
        }
        return ordered.size();
    }

    static void write(Path file, List<AccessToken> tokens) throws IOException {
        var lines = new StringBuilder();
        for (AccessToken token : tokens) {
            byte[] bytes = CommandCodec.encode(new Command.CreateToken(0, token, "restore"));
            lines.append(Base64.getEncoder().encodeToString(bytes)).append('\n');
        }
        AtomicFile.secret(file).writeDurably(lines.toString());
    }

    public static List<AccessToken> read(Path file) throws IOException {
        var tokens = new ArrayList<AccessToken>();
        try {
            for (String line : Files.readAllLines(file)) {
                if (CommandCodec.decodeOne(Base64.getDecoder().decode(line))
                        instanceof Command.CreateToken create) {
                    tokens.add(create.token());
                }
            }
        } catch (MalformedException | IllegalArgumentException damaged) {
            throw new IOException(file + " is damaged: " + damaged.getMessage(), damaged);
        }
        return tokens;
    }
}
