package io.stoker.server.api.compat;

import io.stoker.server.http.Callers;
import io.stoker.server.http.IdempotencyKeys;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.port.ScriptCommands;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.server.port.ScriptCommands.Reply.Answer;
import io.stoker.server.port.ScriptCommands.Reply.Busy;
import io.stoker.server.port.ScriptCommands.Reply.Later;
import io.stoker.server.port.ScriptCommands.Reply.NeedsClient;
import io.stoker.server.port.ScriptCommands.Reply.Wants;
import io.stoker.server.port.ScriptCommands.Reply.WantsVariables;
import io.stoker.server.port.ScriptCommands.Source;
import io.stoker.spec.slurm.SlurmWire;
import io.stoker.spec.slurm.SlurmWire.Next;
import io.stoker.spec.text.TextInput;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// A request with the words of one of Slurm's commands as they were typed; see [SlurmWire].
final class SlurmWordsBody {
    private final Request request;

    /// Each value has one character for each byte.
    private final Map<String, List<String>> fields = new TreeMap<>();

    SlurmWordsBody(Request request) {
        this.request = request;
        for (String field : new String(request.body(), StandardCharsets.ISO_8859_1).split("\0")) {
            String[] pair = field.split("=", 2);
            if (pair.length == 2) {
                fields.computeIfAbsent(pair[0], _ -> new ArrayList<>()).add(pair[1]);
            }
        }
    }

    Reply answer(ScriptCommands commands, SbatchWaits waits) {
        ScriptCommands.Reply reply;
        try {
            reply = commands.answer(question());
            // The client may have guessed which word names the script, which saves a request.
            if (reply instanceof Wants(String file)
                    && fields.containsKey("guessed-text")
                    && file.equals(text("guessed-file"))) {
                fields.put("script", fields.get("guessed-text"));
                reply = commands.answer(question());
            }
        } catch (CharacterCodingException noText) {
            reply = new NeedsClient();
        }
        if (reply instanceof Later(long id, _, _) && text("held").equals("true")) {
            waits.remember(IdempotencyKeys.own(request, text("key")), id);
        }
        return switch (reply) {
            case Answer(int code, String output, String errors, long id) ->
                    reply(new SlurmWire(Next.EXIT, code, errors, output), id);
            case Later(long id, String output, String errors) ->
                    reply(new SlurmWire(Next.WAIT, id, errors, output), id);
            case Wants(String file) -> reply(new SlurmWire(Next.FILE, 0, "", file), 0);
            case WantsVariables(List<String> names) ->
                    reply(new SlurmWire(Next.VARIABLES, 0, "", String.join(" ", names)), 0);
            case NeedsClient() -> reply(new SlurmWire(Next.SUBMIT, 0, "", ""), 0);
            case Busy(String why) ->
                    throw new ProblemException(Problem.of(ProblemCode.UNCERTAIN, why));
        };
    }

    /// The audit log names a new job by its `Location`.
    private Reply reply(SlurmWire wire, long jobId) {
        Reply.Full reply = reply(request, wire);
        return jobId == 0 ? reply : reply.with("Location", "/api/v1/jobs/" + jobId);
    }

    static Reply.Full reply(Request request, SlurmWire wire) {
        return request.prefers(SlurmWire.MEDIA_TYPE)
                ? Reply.text(SlurmWire.MEDIA_TYPE, wire.text())
                : Reply.json(200, wire.text());
    }

    private Question question() throws CharacterCodingException {
        SortedMap<String, String> environment = new TreeMap<>();
        for (String variable : texts("env")) {
            String[] pair = variable.split("=", 2);
            environment.put(pair[0], pair.length == 2 ? pair[1] : "");
        }
        String submitted = text("submitted");
        if (!submitted.matches("\\d{0,18}")) {
            throw Problem.parameter("submitted", "expected a job's number, found " + submitted);
        }
        List<byte[]> script = bytes("script");
        return new Question(
                Callers.submitter(request),
                request.pathValue("command"),
                new TreeMap<>(),
                texts("word"),
                script.isEmpty()
                        ? Optional.empty()
                        : Optional.of(TextInput.decode(script.getLast())),
                environment,
                text("directory"),
                IdempotencyKeys.own(
                        request,
                        text("key").isEmpty() ? UUID.randomUUID().toString() : text("key")),
                submitted.isEmpty()
                        ? OptionalLong.empty()
                        : OptionalLong.of(Long.parseLong(submitted)),
                new Source(
                        true,
                        text("terminal").equals("true"),
                        text("merged").equals("true"),
                        false,
                        text("zone")));
    }

    private List<byte[]> bytes(String name) {
        return fields.getOrDefault(name, List.of()).stream()
                .map(value -> value.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    private List<String> texts(String name) {
        return bytes(name).stream()
                .map(value -> new String(value, StandardCharsets.UTF_8))
                .toList();
    }

    private String text(String name) {
        return fields.containsKey(name) ? texts(name).getLast() : "";
    }
}
