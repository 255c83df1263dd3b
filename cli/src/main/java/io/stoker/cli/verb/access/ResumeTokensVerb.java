package io.stoker.cli.verb.access;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.model.access.AccessToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// `stoker token resume`: makes the [SuspendedTokens] of a restore valid again.
final class ResumeTokensVerb {

    private ResumeTokensVerb() {}

    static Verb verb() {
        return Verb.of(
                "resume",
                "On a restored controller: list the backup's suspended tokens and keys, or make them valid again.",
                List.of("stoker token resume", "stoker token resume --all --except 4f0c2a9e"),
                spec -> {
                    Options.flag(spec, "Make them valid again. Without it, list them.", "--all");
                    Options.texts(
                            spec,
                            "ID",
                            "Revoke this one instead, with the keys that it made; may be repeated.",
                            "--except");
                    SettingsLoader.declare(spec, Setting.DATA_DIR);
                },
                ResumeTokensVerb::run);
    }

    private static int run(Arguments arguments, Session session) throws IOException {
        Path data = RecoverTokenVerb.controllerDirectory(arguments, session);
        Path file =
                Stream.of(SuspendedTokens.RESTORED, SuspendedTokens.SUSPENDED)
                        .map(data::resolve)
                        .filter(Files::exists)
                        .findFirst()
                        .orElse(null);
        List<AccessToken> tokens = file == null ? List.of() : SuspendedTokens.read(file);
        List<String> except = arguments.texts("--except");
        for (String id : except) {
            if (tokens.stream().noneMatch(one -> one.id().equals(id))) {
                throw CliFailure.usage(
                        "--except: expected an id that `stoker token resume` lists, found " + id);
            }
        }
        if (file == null) {
            session.say("%s has no suspended tokens".formatted(data));
            return ExitCode.OK;
        }

        List<AccessToken> kept =
                tokens.stream()
                        .filter(one -> !except.contains(one.id()) && !except.contains(one.madeBy()))
                        .toList();
        if (!arguments.has("--all")) {
            list(kept, session);
            return ExitCode.OK;
        }
        Path request = data.resolve(SuspendedTokens.RESUMED);
        SuspendedTokens.write(request, kept);
        boolean started = file.endsWith(SuspendedTokens.SUSPENDED);
        if (started) {
            RecoverTokenVerb.awaitAnswer(request, data);
        }
        Files.delete(file);
        session.out()
                .printf(
                        "tokens and keys: %d resumed%s, %d revoked%n",
                        kept.size(),
                        started ? "" : " at the controller's start",
                        tokens.size() - kept.size());
        return ExitCode.OK;
    }

    private static void list(List<AccessToken> tokens, Session session) {
        for (AccessToken one : tokens) {
            session.out()
                    .println(
                            String.join(
                                            "  ",
                                            one.id(),
                                            one.user(),
                                            one.scope().isApi()
                                                    ? one.role().name().toLowerCase(Locale.ROOT)
                                                    : one.scope().isKey() ? "key" : "gateway",
                                            one.note())
                                    .strip());
        }
        session.say(
                "Add --all to resume these, and --except ID for each that was revoked after the backup.");
    }
}
