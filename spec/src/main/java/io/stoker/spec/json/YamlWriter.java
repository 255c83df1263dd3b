package io.stoker.spec.json;

import java.io.StringWriter;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.StreamDataWriter;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.emitter.Emitter;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.ImplicitTuple;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.events.StreamEndEvent;
import org.snakeyaml.engine.v2.events.StreamStartEvent;

/// Writes a JSON value as YAML in block style. SnakeYAML's emitter does the escaping and the
/// layout.
public final class YamlWriter {
    /// Texts that stay unquoted: neither YAML 1.2 nor a YAML 1.1 reader takes them for another
    /// type.
    private static final Pattern PLAIN =
            Pattern.compile(
                    "(?!(?i:true|false|yes|no|on|off|null|y|n|inf|nan)$)(?:\\./)?[A-Za-z/][\\w./@%+=~ -]*(?<! )");

    private static final Optional<String> NO_TAG = Optional.empty();

    /// The emitter would put a script with a tab or a trailing space on one quoted line. It sees
    /// these private-use characters instead, unless the document has them itself.
    private static final String TAB = "\ue000";

    private static final String SPACE = "\ue001";

    private final Emitter out;
    private final boolean masks;

    private YamlWriter(Emitter out, boolean masks) {
        this.out = out;
        this.masks = masks;
    }

    /// {@return the value as YAML, ending with a line break}
    public static String write(Json value) {
        DumpSettings settings =
                DumpSettings.builder()
                        .setIndicatorIndent(value instanceof Json.Arr ? 0 : 2)
                        .setIndentWithIndicator(true)
                        .setSplitLines(false)
                        .build();
        Text text = new Text();
        Emitter out = new Emitter(settings, text);
        out.emit(new StreamStartEvent());
        out.emit(new DocumentStartEvent(false, Optional.empty(), Map.of()));
        String json = JsonWriter.line(value);
        boolean masks = !json.contains(TAB) && !json.contains(SPACE);
        new YamlWriter(out, masks).value(value);
        out.emit(new DocumentEndEvent(false));
        out.emit(new StreamEndEvent());
        return masks ? text.toString().replace(TAB, "\t").replace(SPACE, " ") : text.toString();
    }

    private void value(Json value) {
        switch (value) {
            case Json.Obj(var members) -> {
                out.emit(new MappingStartEvent(Optional.empty(), NO_TAG, true, FlowStyle.BLOCK));
                members.forEach((key, member) -> {
                    value(Json.of(key));
                    value(member);
                });
                out.emit(new MappingEndEvent());
            }
            case Json.Arr(var values) -> {
                out.emit(new SequenceStartEvent(Optional.empty(), NO_TAG, true, FlowStyle.BLOCK));
                values.forEach(each -> value(each));
                out.emit(new SequenceEndEvent());
            }
            case Json.Str(String text) -> scalar(text, style(text));
            default -> scalar(value.absent() ? "null" : value.text(), ScalarStyle.PLAIN);
        }
    }

    private static ScalarStyle style(String text) {
        if (text.indexOf('\n') > 0
                && !text.endsWith("\n\n")
                && !Character.isWhitespace(text.charAt(0))) {
            return ScalarStyle.LITERAL;
        }
        return PLAIN.matcher(text).matches() ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED;
    }

    private void scalar(String value, ScalarStyle style) {
        String text =
                masks && style == ScalarStyle.LITERAL
                        ? value.replace("\t", TAB).replaceAll(" (?=\n|\\z)", SPACE)
                        : value;
        out.emit(
                new ScalarEvent(
                        Optional.empty(), NO_TAG, new ImplicitTuple(true, true), text, style));
    }

    private static final class Text extends StringWriter implements StreamDataWriter {}
}
