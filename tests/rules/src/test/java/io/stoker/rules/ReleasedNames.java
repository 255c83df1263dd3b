package io.stoker.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.stoker.cli.config.Setting;
import io.stoker.cli.core.Alias;
import io.stoker.cli.core.Verb;
import io.stoker.dist.Verbs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// The names that users' scripts and files depend on, as lines of `SUBJECT: NAME...`. The keys of
/// job files are those of their schema, which `RequestKeysTest` compares with the decoder.
final class ReleasedNames {

    private final Map<String, Set<String>> names = new TreeMap<>();
    private final boolean followsReferences;

    private ReleasedNames(boolean followsReferences) {
        this.followsReferences = followsReferences;
    }

    /// @param followsReferences whether a schema's fields are also listed wherever it is used, so
    ///   that a released object may get a schema of its own
    static ReleasedNames ofToday(boolean followsReferences) throws IOException {
        var today = new ReleasedNames(followsReferences);
        Verbs.all().forEach(verb -> today.addVerb("stoker", verb));
        today.add("aliases", Alias.ALL.stream().map(one -> one.typed().replace(' ', '+')));
        today.add("settings", Setting.keys().stream());
        today.add("setting variables", Arrays.stream(Setting.values()).map(Setting::variable));
        today.addApi(HttpApiPage.fetch("/openapi.json"));
        today.addFromPage("metrics", "metrics.md", "\\| `(stoker_[a-z_]+)`");
        today.addFromPage("job variables", "environment.md", "`(STOKER_[A-Z_]+)`");
        JsonNode chart = new JsonMapper().readTree(read("deploy/helm/stoker/values.schema.json"));
        today.addSchema("chart values", chart, chart, List.of());
        chart.path("definitions")
                .forEachEntry((name, schema) ->
                        today.addSchema("chart " + name, schema, chart, List.of()));
        return today;
    }

    List<String> lines() {
        return names.entrySet().stream()
                .map(one -> (one.getKey() + ": " + String.join(" ", one.getValue())).strip())
                .toList();
    }

    /// {@return what a released line names, and is gone}
    Stream<String> missing(String line) {
        int colon = line.indexOf(':');
        String subject = line.substring(0, colon);
        Set<String> present = names.get(subject);
        return present == null
                ? Stream.of(subject)
                : Stream.of(line.substring(colon + 1).split(" "))
                        .filter(name -> !name.isEmpty() && !present.contains(name))
                        .map(name -> subject + ": " + name);
    }

    private void add(String subject, Stream<String> found) {
        found.forEach(names.computeIfAbsent(subject, _ -> new TreeSet<>())::add);
    }

    private void addVerb(String parent, Verb verb) {
        if (verb.hidden()) {
            return;
        }
        String path = parent + " " + verb.name();
        CommandSpec spec = CommandSpec.create();
        verb.declare(spec);
        add(path, spec.optionsMap().keySet().stream());
        verb.verbs().forEach(below -> addVerb(path, below));
    }

    private void addApi(JsonNode api) {
        api.get("paths")
                .forEachEntry((path, methods) ->
                        methods.forEachEntry((method, route) ->
                                add(
                                        method.toUpperCase(Locale.ROOT) + " " + path,
                                        route.path("parameters")
                                                .valueStream()
                                                .map(one -> one.path("name").asText()))));
        api.at("/components/schemas")
                .forEachEntry(
                        (name, schema) -> addSchema("schema " + name, schema, api, List.of()));
    }

    /// @param followed the references that led here, because a schema may contain itself
    private void addSchema(String path, JsonNode schema, JsonNode root, List<String> followed) {
        String reference = schema.path("$ref").asText();
        if (followsReferences && !reference.isEmpty() && !followed.contains(reference)) {
            List<String> longer = new ArrayList<>(followed);
            longer.add(reference);
            addSchema(path, root.at(reference.substring(1)), root, longer);
        }
        schema.path("properties")
                .forEachEntry((name, field) -> {
                    add(path, Stream.of(name));
                    addSchema(path + "." + name, field, root, followed);
                });
        Stream.concat(
                        schema.path("anyOf").valueStream(),
                        Stream.of(schema.path("items"), schema.path("additionalProperties")))
                .filter(JsonNode::isObject)
                .forEach(form -> addSchema(path, form, root, followed));
    }

    private void addFromPage(String subject, String page, String pattern) {
        String text = read("docs/reference/" + page);
        add(subject, Pattern.compile(pattern).matcher(text).results().map(one -> one.group(1)));
    }

    private static String read(String file) {
        return Tidy.read(Tidy.repository().resolve(file));
    }
}
