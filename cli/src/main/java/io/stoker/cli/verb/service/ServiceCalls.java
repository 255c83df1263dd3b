package io.stoker.cli.verb.service;

import io.stoker.api.service.InferenceService;
import io.stoker.api.service.LiveGateway;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Servers;
import io.stoker.client.wire.ClientException;
import io.stoker.spec.text.ShellText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Says where a service is, with calls that work from this machine.
public record ServiceCalls(Arguments arguments, Session session) {
    private static final String NO_GATEWAY =
            "none, because no gateway runs; set `gateway: on` on a controller";

    List<String> of(InferenceService service) {
        Optional<String> gateway = gateway();
        if (gateway.isEmpty()) {
            return List.of("URL        " + NO_GATEWAY);
        }
        String url = gateway.get() + "/s/" + service.metadata().name();
        String path = Objects.requireNonNullElse(service.spec().readiness().http(), "/");
        Optional<String> token = token();
        return List.of(
                "URL        " + url + "/",
                "Call       curl "
                        + authority(url).map(file -> "--cacert " + file + " ").orElse("")
                        + token.map(text -> "-H \"Authorization: Bearer " + text + "\" ").orElse("")
                        + quoted(url + path),
                "OpenAI     "
                        + variables(gateway.get())
                        + " OPENAI_API_KEY="
                        + token.orElse("none"));
    }

    /// {@return what the holder of a key needs besides}
    public String ofKey() {
        return gateway()
                .map(url -> "Use it as OPENAI_API_KEY, with " + variables(url))
                .orElse("URL: " + NO_GATEWAY);
    }

    private String variables(String gateway) {
        return "OPENAI_BASE_URL="
                + quoted(gateway + "/v1")
                + authority(gateway).map(file -> " SSL_CERT_FILE=" + file).orElse("");
    }

    /// The verb has done its work, so a failure here must not fail it.
    private Optional<String> gateway() {
        try {
            return Servers.client(arguments, session).gateways().list().values().stream()
                    .map(LiveGateway::url)
                    .findFirst();
        } catch (ClientException unknown) {
            return Optional.of("https://GATEWAY");
        }
    }

    private Optional<String> authority(String url) {
        return Servers.authority(arguments, session)
                .filter(_ -> url.startsWith("https:"))
                .map(file -> quoted(file.toString()));
    }

    private Optional<String> token() {
        List<String> command = new ArrayList<>(List.of("stoker", "token", "show"));
        for (String option : List.of("--cluster", "--server", "--config")) {
            arguments.text(option).ifPresent(value -> command.addAll(List.of(option, value)));
        }
        return Servers.token(arguments, session, Servers.uri(arguments, session))
                .map(_ -> "$(" + ShellText.line(command) + ")");
    }

    private static String quoted(String word) {
        return ShellText.line(List.of(word));
    }
}
