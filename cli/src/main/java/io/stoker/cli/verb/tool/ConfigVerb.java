package io.stoker.cli.verb.tool;

import io.stoker.cli.config.Kind;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.spec.document.DatabaseUrls;
import io.stoker.spec.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `stoker config`: the settings and where each came from.
public final class ConfigVerb {

    private ConfigVerb() {}

    public static Verb verb() {
        return Verb.group(
                "config",
                Verb.Group.TOOLS,
                "Show the settings and where each came from.",
                List.of(
                        "stoker config show",
                        "stoker config show --origin",
                        "STOKER_HTTP=127.0.0.1:9000 stoker config show --origin"),
                ConfigVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(viewVerb());
    }

    private static Verb viewVerb() {
        return Verb.of(
                "show",
                "Print every setting. Precedence: flag, STOKER_* variable, --config FILE, ./stoker.yaml, user file, default.",
                List.of(
                        "stoker config show",
                        "stoker config show --origin",
                        "stoker config show -o yaml > stoker.yaml"),
                spec -> {
                    Options.flag(
                            spec, "Where each value came from, and how to change it.", "--origin");
                    Options.output(spec);
                    SettingsLoader.declare(spec, Setting.values());
                },
                ConfigVerb::view);
    }

    private static int view(Arguments arguments, Session session) {
        Settings settings = SettingsLoader.load(arguments, session);
        boolean origin = arguments.has("--origin");
        List<Json> items = new ArrayList<>();
        Map<String, Json> whole = new LinkedHashMap<>();
        for (Setting setting : Setting.values()) {
            Settings.Value value = settings.value(setting);
            items.add(item(setting, value));
            if (!value.text().isEmpty()) {
                whole.put(setting.key(), origin ? item(setting, value) : shown(setting, value));
            }
        }
        listing(origin).print(session, Listing.format(arguments), new Json.Obj(whole), items);
        return ExitCode.OK;
    }

    private static Json shown(Setting setting, Settings.Value value) {
        return Json.of(
                setting.kind() == Kind.DATABASE
                        ? DatabaseUrls.withoutPassword(value.text())
                        : value.text());
    }

    private static Json item(Setting setting, Settings.Value value) {
        Map<String, Json> members = new LinkedHashMap<>();
        members.put("setting", Json.of(setting.key()));
        members.put("value", shown(setting, value));
        members.put("origin", Json.of(value.origin()));
        members.put("variable", Json.of(setting.variable()));
        members.put("meaning", Json.of(setting.meaning()));
        return new Json.Obj(members);
    }

    private static Listing<Json> listing(boolean origin) {
        List<Listing.Column<Json>> columns = new ArrayList<>();
        columns.add(Listing.Column.left("SETTING", item -> item.at("setting").text()));
        columns.add(Listing.Column.left("VALUE", item -> item.at("value").text()));
        if (origin) {
            columns.add(Listing.Column.left("ORIGIN", item -> item.at("origin").text()));
            columns.add(Listing.Column.left("VARIABLE", item -> item.at("variable").text()));
        }
        columns.add(Listing.Column.left("MEANING", item -> item.at("meaning").text()));
        return new Listing<>("setting", item -> item.at("setting").text(), columns);
    }
}
