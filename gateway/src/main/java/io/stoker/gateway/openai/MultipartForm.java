package io.stoker.gateway.openai;

import io.stoker.gateway.openai.RequestFields.Field;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the field `model` of a form of RFC 7578, before or after its files.
final class MultipartForm {
    private static final String TYPE = "multipart/form-data";
    private static final int MAX_PARTS = 1_000;
    private static final int MAX_TEXT_BYTES = 4 << 10;
    private static final byte[] BLANK_LINE = {'\r', '\n', '\r', '\n'};
    private static final Pattern BOUNDARY =
            Pattern.compile("(?i);\\s*boundary=(?:\"([^\"]{1,200})\"|([^;\\s]{1,200}))");
    private static final Pattern DISPOSITION =
            Pattern.compile("(?i)\r\ncontent-disposition:([^\r]*)");
    private static final Pattern PARAMETER =
            Pattern.compile(";\\s*+([\\w*]++)\\s*+=\\s*+(\"[^\"]*+\"|[^;\\s]*+)");

    private MultipartForm() {}

    static boolean is(String contentType) {
        return contentType.regionMatches(true, 0, TYPE, 0, TYPE.length());
    }

    static RequestFields read(String contentType, byte[] body) {
        Matcher boundary = BOUNDARY.matcher(contentType);
        if (!boundary.find()) {
            return fields(Field.NONE, true, false);
        }
        byte[] delimiter =
                ("\r\n--" + Objects.requireNonNullElse(boundary.group(1), boundary.group(2)))
                        .getBytes(StandardCharsets.ISO_8859_1);
        // The first delimiter needs no line break before it.
        boolean opens =
                body.length >= delimiter.length
                        && Arrays.equals(
                                body, 0, delimiter.length - 2, delimiter, 2, delimiter.length);
        int at = (opens ? -2 : find(body, delimiter, 0)) + delimiter.length;
        Field model = Field.NONE;
        boolean ambiguous = false;
        for (int parts = 0; parts <= MAX_PARTS && at + 1 < body.length; parts++) {
            if (body[at] == '-' && body[at + 1] == '-') {
                return fields(model, false, ambiguous);
            }
            int from = find(body, BLANK_LINE, at) + BLANK_LINE.length;
            if (from > body.length || from - at > MAX_TEXT_BYTES) {
                break;
            }
            int to = find(body, delimiter, from - 2);
            if (isModel(text(body, at, from))) {
                Field next = new Field(text(body, from, to), from, to);
                ambiguous |= model.contradicts(next);
                model = next;
            }
            at = to + delimiter.length;
        }
        return fields(Field.NONE, true, false);
    }

    private static RequestFields fields(Field model, boolean malformed, boolean ambiguous) {
        return new RequestFields(
                RequestFields.Format.FORM, model, Field.NONE, malformed, ambiguous);
    }

    private static boolean isModel(String headers) {
        Matcher line = DISPOSITION.matcher(headers);
        return line.find()
                && PARAMETER
                        .matcher(line.group(1))
                        .results()
                        .anyMatch(one ->
                                one.group(1).equalsIgnoreCase("name")
                                        && one.group(2).replace("\"", "").equals("model"));
    }

    private static String text(byte[] body, int from, int to) {
        return new String(
                body, from, Math.clamp(to - from, 0, MAX_TEXT_BYTES), StandardCharsets.UTF_8);
    }

    /// {@return the body's length if the bytes do not occur}
    private static int find(byte[] body, byte[] wanted, int from) {
        for (int at = from; at <= body.length - wanted.length; at++) {
            if (body[at] == wanted[0]
                    && Arrays.equals(body, at, at + wanted.length, wanted, 0, wanted.length)) {
                return at;
            }
        }
        return body.length;
    }
}
