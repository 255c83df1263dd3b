package io.stoker.agent.workdir;

import io.stoker.model.feature.FrameworkCheckpoints;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets every worker `import stoker`. The build copies the sources from `python/`.
public final class PythonPackage {
    private static final String VARIABLE = "PYTHONPATH";
    private static final Logger LOG = LoggerFactory.getLogger(PythonPackage.class);
    private static final String FOLDER = "site-packages";
    private static final List<String> MODULES =
            List.of(
                    """
                    _archive _batches _checkpoints _client _collectives _comparison _config _connections
                    _credentials _discovery _errors _exchange _git _gradients _hang _job _log_groups _login _membership _platform
                    _objects _paths _process _ranks _regrouping _rendezvous _replicas _result _rotation _rpc _shards _state
                    _inference _inference_calls _inference_files _map _structure _transport _upload torch worker
                    _curve _service _submission _waiting _workflow
                    _imports _listener _proxy _random_states resume/__init__ resume/_carried resume/_lightning resume/_lightning_run
                    resume/_trackers resume/_caller resume/_fingerprints resume/_identity resume/_selection
                    resume/_loaders resume/_metrics resume/_protection resume/_states resume/_training resume/_transformers
                    warm/_hooks warm/_checkpoints warm/_child warm/_generators warm/_lightning warm/_link
                    warm/_marks warm/_meeting warm/_messages warm/_model warm/_rank warm/_rounds warm/_script warm/_store
                    warm/_supervisor warm/_transformers warm/__main__ warm/__init__ __init__
                    """
                            .split("\\s+"));

    private PythonPackage() {}

    /// A failure is only logged, because an upgraded agent must start on a full disk too.
    static void install(Path tools) {
        Path top = tools.resolve(FOLDER);
        try {
            for (String name : MODULES) {
                Path file = top.resolve(".bundled/stoker/" + name + ".py");
                Notifier.install(
                        Files.createDirectories(file.getParent()),
                        file.getFileName().toString(),
                        source("stoker/" + name));
            }
            Notifier.install(top, "stoker.py", source("job_import"));
            Notifier.install(top, "sitecustomize.py", source("line_buffering"));
        } catch (IOException failed) {
            LOG.warn("jobs cannot import stoker until this agent restarts: {}", failed.toString());
        }
    }

    private static String source(String name) throws IOException {
        try (InputStream in = PythonPackage.class.getResourceAsStream("python/" + name + ".py")) {
            if (in == null) {
                throw new IOException("this build lacks " + name + ".py");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// Puts the package after the job's own modules, unless the job turns that off.
    public static void addTo(Map<String, String> variables, Path tools) {
        if ("0".equals(variables.get("STOKER_PYTHON_PACKAGE"))) {
            return;
        }
        String folder = tools.resolve(FOLDER).toString();
        String own = variables.getOrDefault(VARIABLE, "");
        if (FrameworkCheckpoints.areOn(variables) && !(own + ":").startsWith(folder + ":")) {
            // Python runs only the first `sitecustomize`, and this one runs the job's own too.
            variables.put(
                    VARIABLE,
                    Stream.concat(
                                    Stream.of(folder),
                                    Stream.of(own.split(":"))
                                            .filter(one -> !own.isEmpty() && !one.equals(folder)))
                            .collect(Collectors.joining(":")));
        } else if (!List.of(own.split(":")).contains(folder)) {
            variables.put(VARIABLE, own.isEmpty() ? folder : own + ":" + folder);
        }
    }
}
