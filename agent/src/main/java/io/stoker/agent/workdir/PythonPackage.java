package io.stoker.agent.workdir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets every worker `import stoker`. The build copies the sources from `python/`.
public final class PythonPackage {
    private static final String VARIABLE = "PYTHONPATH";
    private static final Logger LOG = LoggerFactory.getLogger(PythonPackage.class);
    private static final String FOLDER = "site-packages";
    private static final List<String> MODULES =
            List.of(
                    "_archive",
                    "_client",
                    "_collectives",
                    "_config",
                    "_discovery",
                    "_errors",
                    "_git",
                    "_gradients",
                    "_job",
                    "_rendezvous",
                    "_state",
                    "_transport",
                    "torch",
                    "worker",
                    "__init__");

    private PythonPackage() {}

    /// A failure is only logged, because an upgraded agent must start on a full disk too.
    static void install(Path tools) {
        Path top = tools.resolve(FOLDER);
        try {
            Path modules = Files.createDirectories(top.resolve(".bundled/stoker"));
            for (String name : MODULES) {
                Notifier.install(modules, name + ".py", source("stoker/" + name));
            }
            Notifier.install(top, "stoker.py", source("job_import"));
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
        if (!List.of(own.split(":")).contains(folder)) {
            variables.put(VARIABLE, own.isEmpty() ? folder : own + ":" + folder);
        }
    }
}
