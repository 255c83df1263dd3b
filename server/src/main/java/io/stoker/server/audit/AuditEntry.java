package io.stoker.server.audit;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.model.edge.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/// Something that somebody did or tried, without what he sent along.
///
/// @param at epoch ms
/// @param who his name; empty when nobody knows it
/// @param token the id of the token that he showed; empty for none
/// @param what such as `POST /api/v1/jobs/12/cancel`
/// @param outcome the HTTP status that he got
/// @param made what he made, such as `/api/v1/jobs/13`; empty for nothing
public record AuditEntry(long at, String who, String token, String what, int outcome, String made) {

    /// Stands before the first line of a log.
    static final String NOTHING_BEFORE = "0".repeat(64);

    private static final String HASH = ",\"hash\":\"";

    /// {@return the line of this entry}
    ///
    /// @param number counts lines from 1 on
    /// @param before hash of the line before
    String line(long number, String before) {
        ObjectNode node =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("number", number)
                        .put("at", Instant.ofEpochMilli(at).toString())
                        .put("who", who)
                        .put("token", token)
                        .put("what", what)
                        .put("outcome", outcome)
                        .put("made", made);
        String text = node.toString();
        String open = text.substring(0, text.length() - 1);
        return open + HASH + hash(before, open) + "\"}";
    }

    private static String hash(String before, String open) {
        return Sha256.hex((before + open).getBytes(StandardCharsets.UTF_8));
    }

    /// {@return the hash that a line carries; empty when it is no line of a log}
    static String hashOf(String line) {
        int at = line.lastIndexOf(HASH);
        return at < 0 || line.length() != at + HASH.length() + 66 || !line.endsWith("\"}")
                ? ""
                : line.substring(at + HASH.length(), line.length() - 2);
    }

    /// {@return whether a line is as it was written behind the line with that hash}
    static boolean follows(String line, String before) {
        String hash = hashOf(line);
        return !hash.isEmpty()
                && hash.equals(hash(before, line.substring(0, line.lastIndexOf(HASH))));
    }

    /// {@return the number that a line carries, 0 when it has none}
    static long numberOf(String line) {
        int comma = line.indexOf(',');
        String head = comma < 0 ? "" : line.substring(0, comma);
        return head.matches("\\{\"number\":\\d{1,18}") ? Long.parseLong(head.substring(10)) : 0;
    }
}
