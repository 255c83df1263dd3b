package io.stoker.spec.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Mark;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    private static final String ALL =
            "{\"a\":[1,-2.5e3,\"x\\\"\\\\\\n\\u00e9\\u0007\",true,false,null,{},[]],\"b\":{\"c\":\"\"}}";

    @Test
    void writesWhatItRead() {
        Json value = JsonReader.read(ALL);

        assertThat(JsonReader.read(JsonWriter.line(value))).isEqualTo(value);
        assertThat(JsonReader.read(JsonWriter.pretty(value))).isEqualTo(value);
        assertThat(value.at("a").items().get(2).text()).isEqualTo("x\"\\\né\u0007");
    }

    @Test
    void yamlMeansTheSame() throws MalformedException {
        Json value =
                JsonReader.read(
                        "{\"yes\":\"no\",\"n\":\"12\",\"list\":[{\"a\":1,\"b\":[\"x: y\",\"# z\"]},[[1]],\"\"],\"deep\":{\"empty\":{},\"none\":null,\"text\":\"a\\nb\"}}");

        assertThat(TreeJson.of(Trees.read(YamlWriter.write(value), Format.YAML))).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no",
                "Null",
                "1e3",
                "0x1F",
                "~",
                "a ",
                " a",
                "a\n",
                "a\n\n",
                "\na",
                " a\nb",
                "a \nb",
                "a\r\nb",
                "a\u2028b",
                "a\u0085b",
                "\u001b[0m",
                "\ud83d\ude00",
                "- a",
                "a\n---\nb",
                "a\n\tb",
                "a\u007f",
                "a\t\n\tb \n \nc ",
                "\ta\nb",
                "\ue000\n\t",
                "a\t\n\u001b "
            })
    void yamlKeepsEveryText(String text) throws MalformedException {
        Json value = new Json.Obj(Map.of(text, new Json.Arr(List.of(Json.of(text)))));

        assertThat(TreeJson.of(Trees.read(YamlWriter.write(value), Format.YAML))).isEqualTo(value);
    }

    @Test
    void yamlShowsAScriptLineByLine() {
        Json job = new Json.Obj(Map.of("run", Json.of("if x; then \n\ty\nfi\n")));

        assertThat(YamlWriter.write(job)).isEqualTo("run: |\n  if x; then \n  \ty\n  fi\n");
    }

    @Test
    void aNumberThatJsonCannotWriteStaysAText() {
        Tree endless = new Tree.Scalar(Tree.Kind.NUMBER, ".inf", new Mark(1, 1));

        assertThat(TreeJson.of(endless)).isEqualTo(Json.of(".inf"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[1,]",
                "{\"a\" 1}",
                "nul",
                "\"open",
                "\"\\u00g0\"",
                "1 2",
                "{\"a\":1}}",
                "--1"
            })
    void refusesWhatIsNotJson(String text) {
        assertThatThrownBy(() -> JsonReader.read(text))
                .isInstanceOf(JsonReader.JsonException.class)
                .hasMessageContaining("position");
    }

    @Test
    void refusesBottomlessNesting() {
        assertThatThrownBy(() -> JsonReader.read("[".repeat(100_000)))
                .isInstanceOf(JsonReader.JsonException.class);
    }

    @Test
    void absentPathsReadAsNothing() {
        Json value = JsonReader.read("{\"a\":{\"b\":7}}");

        assertThat(value.at("a.b").whole()).isEqualTo(7);
        assertThat(value.at("a.x.y").text()).isEmpty();
        assertThat(value.at("a.b.c").absent()).isTrue();
        assertThat(value.first("x", "a.b").text()).isEqualTo("7");
    }
}
