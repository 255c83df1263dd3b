package io.stoker.cli.config;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/// Finds every setting's value: flag, then `STOKER_*` environment, then the file named by
/// `--config`, then `./stoker.yaml`, then the user's file, then the built-in value.
public final class SettingsLoader {
    /// The origin of a value that nobody set.
    public static final String BUILT_IN = "built-in";

    private static final Map<Setting, String> RELAXED =
            Map.of(Setting.HEARTBEAT, "5s", Setting.SUSPECT, "10s", Setting.LEASE, "20s");

    private SettingsLoader() {}

    /// Adds the flags of these settings, and `--config`.
    public static void declare(CommandSpec spec, Setting... settings) {
        for (Setting setting : settings) {
            String description = setting.meaning() + " (also " + setting.variable() + ")";
            if (isSwitch(setting)) {
                Options.flag(spec, description, setting.flag());
            } else {
                Options.text(spec, label(setting), description, names(setting));
            }
        }
        if (spec.findOption("--config") == null) {
            Options.text(spec, "FILE", "Read settings from FILE before ./stoker.yaml.", "--config");
        }
    }

    /// `--power-caps` takes a value, as `--pin-cores` does, so that a flag can also turn it off.
    private static boolean isSwitch(Setting setting) {
        return setting.kind() == Kind.TRUTH && setting != Setting.POWER_CAPS;
    }

    private static String[] names(Setting setting) {
        return setting == Setting.NODE_NAME
                ? new String[] {setting.flag(), "--name"}
                : new String[] {setting.flag()};
    }

    private static String label(Setting setting) {
        return switch (setting.kind()) {
            case ADDRESS, ADDRESS_OR_OFF -> "HOST:PORT";
            case ADDRESSES -> "HOST:PORT,...";
            case GPUS, COUNT, BACKFILL_DEPTH -> "N";
            case TRUTH -> "true|false";
            case SPAN -> "TIME";
            case COUNTS -> "NAME=N,...";
            case LABELS -> "LABELS";
            case DATABASE -> "URL";
            case STORE -> "DIR|URL";
            case RETENTION -> "TIME";
            case TEXT -> setting == Setting.DATA_DIR ? "DIR" : "TEXT";
            case PROFILE, ORDER, PLACE, LEVEL, LOG_FORMAT, SHARING, TLS -> "NAME";
            case GPU_NAMES, BACKFILL, PREEMPTION, KUBE_BINDING, KUBE_NAMESPACE -> "NAME";
            case KUBE_NAMES -> "NAME,...";
            case HOST -> "HOST";
            case HOSTS -> "HOST,...";
            case URL -> "URL";
            case RATE -> "RATE";
            case SIZE -> "SIZE";
        };
    }

    /// {@return the settings that nobody set}
    public static Settings builtIn(Session session) {
        Map<Setting, Settings.Value> values = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            values.put(setting, new Settings.Value(setting.builtIn(), BUILT_IN));
        }
        derive(values, session);
        return new Settings(values);
    }

    /// {@return the settings of one file alone, without flags, variables or other files}
    public static Settings ofFile(Path file, Session session) {
        Map<Setting, Settings.Value> found = new EnumMap<>(Setting.class);
        found.putAll(ConfigFile.read(file));
        return completed(found, session);
    }

    /// {@return all settings for a process}
    public static Settings load(Arguments arguments, Session session) {
        return load(arguments, session, EnumSet.allOf(Setting.class));
    }

    /// {@return the settings for a verb that asks a controller: its other flags and the variables
    /// of a job that it may run in mean something else}
    public static Settings loadForClient(Arguments arguments, Session session) {
        Settings settings =
                load(
                        arguments,
                        session,
                        EnumSet.of(
                                Setting.SERVER,
                                Setting.LISTEN,
                                Setting.HTTP,
                                Setting.DATA_DIR,
                                Setting.CA,
                                Setting.SIGN_IN_SOCKET,
                                Setting.PUBLIC_URL,
                                Setting.TLS));
        // Inside a job, whose worker is told where its controller is.
        Optional<String> api = variable(session, "STOKER_API");
        if (api.isPresent() && settings.builtIn(Setting.SERVER)) {
            List<String> all = new ArrayList<>(List.of(api.get()));
            variable(session, "STOKER_API_FILE")
                    .ifPresent(file -> all.addAll(ControllerList.read(session.path(file))));
            return settings.with(Setting.SERVER, String.join(",", all), "STOKER_API");
        }
        return ControllerList.extend(settings);
    }

    private static Settings load(Arguments arguments, Session session, Set<Setting> wanted) {
        Map<Setting, Settings.Value> found = new EnumMap<>(Setting.class);
        for (Path file : files(arguments, session)) {
            ConfigFile.read(file).forEach(found::putIfAbsent);
        }
        for (Setting setting : wanted) {
            environment(setting, session).ifPresent(value -> found.put(setting, value));
            flag(setting, arguments).ifPresent(value -> found.put(setting, value));
        }
        return completed(found, session);
    }

    private static Settings completed(Map<Setting, Settings.Value> found, Session session) {
        Map<Setting, String> profile = profile(found);
        for (Setting setting : Setting.values()) {
            Settings.Value builtIn = new Settings.Value(setting.builtIn(), BUILT_IN);
            String fromProfile = profile.getOrDefault(setting, "");
            found.putIfAbsent(
                    setting,
                    fromProfile.isEmpty() ? builtIn : new Settings.Value(fromProfile, "profile"));
        }
        derive(found, session);
        return new Settings(found);
    }

    private static Map<Setting, String> profile(Map<Setting, Settings.Value> found) {
        Settings.Value profile = found.get(Setting.PROFILE);
        return profile == null || profile.text().equals("standard") ? Map.of() : RELAXED;
    }

    /// Puts the ports that nobody placed where `listen` says.
    private static void listen(Map<Setting, Settings.Value> found) {
        Settings.Value listen = found.get(Setting.LISTEN);
        if (listen == null || listen.origin().equals(BUILT_IN)) {
            return;
        }
        for (Setting port : List.of(Setting.HTTP, Setting.RAFT, Setting.AGENTS)) {
            Settings.Value value = found.get(port);
            if (value != null && value.origin().equals(BUILT_IN)) {
                found.put(
                        port, new Settings.Value(at(listen.text(), value.text()), listen.origin()));
            }
        }
    }

    /// {@return an address on another host}
    static String at(String host, String address) {
        return new Address(host, Address.parse(address).port()).toString();
    }

    /// Fills in what follows from the environment or from other settings.
    private static void derive(Map<Setting, Settings.Value> found, Session session) {
        listen(found);
        Settings.Value dataDirectory = found.get(Setting.DATA_DIR);
        if (dataDirectory != null) {
            String text = dataDirectory.text();
            String path =
                    text.isEmpty()
                            ? directory(session, "XDG_DATA_HOME", ".local/share").toString()
                            : text;
            String absolute = session.path(path).toAbsolutePath().normalize().toString();
            found.put(Setting.DATA_DIR, new Settings.Value(absolute, dataDirectory.origin()));
        }
        Settings.Value server = found.get(Setting.SERVER);
        Settings.Value http = found.get(Setting.HTTP);
        if (server != null && server.text().isEmpty() && http != null) {
            // No certificate names the wildcard address.
            boolean wildcard = List.of("0.0.0.0", "::").contains(Address.parse(http.text()).host());
            String address = wildcard ? at("127.0.0.1", http.text()) : http.text();
            found.put(
                    Setting.SERVER,
                    new Settings.Value(scheme(found, http) + address, http.origin()));
        }
    }

    /// Follows from where the controller on this machine listens, as it does there.
    private static String scheme(Map<Setting, Settings.Value> found, Settings.Value http) {
        Settings.Value tls = found.get(Setting.TLS);
        String choice = tls == null ? "auto" : tls.text();
        boolean secure =
                choice.equals("on")
                        || choice.equals("auto") && !Address.parse(http.text()).loopback();
        return secure ? "https://" : "http://";
    }

    private static Optional<Settings.Value> flag(Setting setting, Arguments arguments) {
        if (isSwitch(setting)) {
            return arguments.has(setting.flag())
                    ? Optional.of(new Settings.Value("true", "flag " + setting.flag()))
                    : Optional.empty();
        }
        return arguments
                .text(setting.flag())
                .map(text -> checked(setting, text, setting.flag(), "flag " + setting.flag()));
    }

    private static Optional<Settings.Value> environment(Setting setting, Session session) {
        String name = setting.variable();
        return Optional.ofNullable(session.environment().get(name))
                .filter(text -> !text.isEmpty())
                .map(text -> checked(setting, text, name, name));
    }

    private static Settings.Value checked(
            Setting setting, String text, String place, String origin) {
        try {
            return new Settings.Value(SettingCheck.checked(setting, text), origin);
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(place + ": " + wrong.getMessage());
        }
    }

    private static List<Path> files(Arguments arguments, Session session) {
        List<Path> files = new ArrayList<>();
        Optional<String> named =
                arguments.text("--config").or(() -> variable(session, "STOKER_CONFIG"));
        named.ifPresent(name -> {
            Path path = session.path(name);
            if (!Files.isRegularFile(path)) {
                throw new CliFailure(ExitCode.NOT_FOUND, "--config: there is no file " + path);
            }
            files.add(path);
        });
        Path here = session.path("stoker.yaml");
        Path users = directory(session, "XDG_CONFIG_HOME", ".config").resolve("config.yaml");
        for (Path path : List.of(here, users)) {
            if (Files.isRegularFile(path)) {
                files.add(path);
            }
        }
        return files;
    }

    /// {@return the user's directory of this kind (XDG base directories)}
    public static Path directory(Session session, String variable, String belowHome) {
        return variable(session, variable)
                .map(session::path)
                .orElse(session.home().resolve(belowHome))
                .resolve("stoker");
    }

    static Optional<String> variable(Session session, String name) {
        return Optional.ofNullable(session.environment().get(name)).filter(text -> !text.isEmpty());
    }
}
