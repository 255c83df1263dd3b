package io.stoker.agent.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The controllers' URLs and CA certificates, in files that all workers read. The agent replaces
/// them at each change, so they also reach workers that already run.
///
/// @param tools the folder that every worker and container sees
public record ApiFiles(Path tools) {
    /// Under TLS, names the file with the CA certificates.
    public static final String AUTHORITY = "STOKER_API_CA";

    public Path authority() {
        return tools.resolve(".api-ca.pem");
    }

    /// {@return the file with one URL in each line}
    public Path servers() {
        return tools.resolve(".api-servers");
    }

    /// Names the files in a worker's variables. `STOKER_API` stays one URL, for scripts.
    public void addTo(Map<String, String> variables) {
        List<String> urls = read();
        if (!urls.isEmpty()) {
            variables.put("STOKER_API", urls.getFirst());
            variables.put("STOKER_API_FILE", servers().toString());
        }
    }

    public List<String> read() {
        try {
            return Files.readAllLines(servers());
        } catch (IOException none) {
            return List.of();
        }
    }
}
