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

    private YamlWriter() {}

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
        value(value, out);
        out.emit(new DocumentEndEvent(false));
        out.emit(new StreamEndEvent());
        return text.toString();
    }

    private static void value(Json value, Emitter out) {
        switch (value) {
            case Json.Obj(var members) -> {
                out.emit(new MappingStartEvent(Optional.empty(), NO_TAG, true, FlowStyle.BLOCK));
                members.forEach((key, member) -> {
                    value(Json.of(key), out);
                    value(member, out);
                });
                out.emit(new MappingEndEvent());
            }
            case Json.Arr(var values) -> {
                out.emit(new SequenceStartEvent(Optional.empty(), NO_TAG, true, FlowStyle.BLOCK));
                values.forEach(each -> value(each, out));
                out.emit(new SequenceEndEvent());
            }
            case Json.Str(String text) -> scalar(text, style(text), out);
            default -> scalar(value.absent() ? "null" : value.text(), ScalarStyle.PLAIN, out);
        }
    }

    private static ScalarStyle style(String text) {
        if (text.indexOf('\n') > 0 && !text.endsWith("\n\n") && !text.startsWith(" ")) {
            return ScalarStyle.LITERAL;
        }
        return PLAIN.matcher(text).matches() ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED;
    }

    private static void scalar(String text, ScalarStyle style, Emitter out) {
        out.emit(
                new ScalarEvent(
                        Optional.empty(), NO_TAG, new ImplicitTuple(true, true), text, style));
    }

    private static final class Text extends StringWriter implements StreamDataWriter {}
}
