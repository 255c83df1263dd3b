package io.stoker.cli.verb;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.Options;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// `--role`, which goes to the controller as a form of `rank`.
public final class RoleOption {
    private RoleOption() {}

    public static void declare(CommandSpec spec) {
        Options.text(
                spec,
                "ROLE",
                "Only workers of this role; --rank then counts within it, from 0.",
                "--role");
    }

    /// {@return such as `3`, `server` or `server.1`; empty without either option}
    public static Optional<String> rank(Arguments arguments) {
        Optional<String> rank = arguments.text("--rank");
        return arguments
                .text("--role")
                .map(role ->
                        role
                                + rank.filter(text -> !text.equals("all"))
                                        .map(text -> "." + text)
                                        .orElse(""))
                .or(() -> rank);
    }
}
