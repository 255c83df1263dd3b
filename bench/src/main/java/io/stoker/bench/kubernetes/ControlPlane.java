package io.stoker.bench.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.bench.rig.LiveCluster;
import io.stoker.kubernetes.edge.ApiServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/// etcd and an apiserver on loopback, started by the scripts of the system suite.
final class ControlPlane implements AutoCloseable {
    static final String PODS = "/api/v1/namespaces/default/pods";
    static final int GPUS = 8;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int AT_ONCE = 16;

    final Path folder = Files.createTempDirectory("stoker-bench-");
    private final Path scripts;
    private final String tools;
    private final ApiServer api;

    ControlPlane(Path scripts) throws IOException {
        this.scripts = scripts;
        tools =
                output(new ProcessBuilder(scripts.resolve("tools").toString()))
                        .lines()
                        .reduce("", (_, last) -> last);
        try {
            script("up");
            api = new ApiServer(kubeconfig());
        } catch (IOException failed) {
            script("down");
            throw failed;
        }
    }

    private static String output(ProcessBuilder command) throws IOException {
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("%s failed: %s".formatted(command.command(), output));
        }
        return output;
    }

    void script(String verb) throws IOException {
        var command =
                new ProcessBuilder(
                        scripts.resolve("control-plane").toString(), folder.toString(), verb);
        command.environment().merge("PATH", tools, (path, own) -> own + ":" + path);
        output(command);
    }

    String kubeconfig() {
        return folder.resolve("admin.conf").toString();
    }

    String tool(String name) {
        return tools + "/" + name;
    }

    JsonNode get(String path) throws IOException {
        ApiServer.Response response = api.send("GET", path, null).join();
        if (response.status() != 200) {
            throw new IOException("GET %s: %s".formatted(path, response.reply()));
        }
        return response.json();
    }

    /// @param json with single quotes
    CompletableFuture<ApiServer.Response> send(String method, String path, String json)
            throws IOException {
        return api.send(method, path, JSON.readTree(json.replace('\'', '"')));
    }

    void create(String path, int count, IntFunction<String> json) throws IOException {
        var sent = new ArrayDeque<CompletableFuture<ApiServer.Response>>();
        for (int i = 0; i < count || !sent.isEmpty(); i++) {
            if (i < count) {
                sent.add(send("POST", path, json.apply(i)));
            }
            if ((i >= count || sent.size() == AT_ONCE)
                    && sent.remove().join() instanceof ApiServer.Response response
                    && response.status() != 201) {
                throw new IOException("POST %s: %s".formatted(path, response.reply()));
            }
        }
    }

    void createNodes(int count) throws IOException {
        String size =
                "{'cpu': '64', 'memory': '512Gi', 'pods': '110', 'nvidia.com/gpu': '%d'}"
                        .formatted(GPUS);
        create(
                "/api/v1/nodes",
                count,
                i ->
                        "{'metadata': {'name': 'n%d'}, 'status': {'capacity': %s, 'allocatable': %s, 'conditions': [{'type': 'Ready', 'status': 'True'}]}}"
                                .formatted(i, size, size));
    }

    static String pod(String name, String labels, int gpus) {
        return "{'metadata': {'name': '%s', 'labels': {%s}}, 'spec': {'schedulerName': 'stoker', 'containers': [{'name': 'a', 'image': 'a', 'resources': {'limits': {'cpu': '1', 'memory': '1Gi', 'nvidia.com/gpu': %d}}}]}}"
                .formatted(name, labels, gpus);
    }

    @Override
    public void close() throws IOException {
        api.close();
        script("down");
        LiveCluster.delete(folder);
    }
}
