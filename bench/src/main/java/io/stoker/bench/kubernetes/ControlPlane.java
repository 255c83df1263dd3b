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
import java.util.ArrayList;
import java.util.List;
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
    private final List<Process> processes = new ArrayList<>();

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

    static String output(ProcessBuilder command) throws IOException {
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

    /// Starts a process that ends with this control plane.
    Process startLogged(String log, List<String> command) throws IOException {
        processes.add(
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(folder.resolve(log).toFile()))
                        .start());
        return processes.getLast();
    }

    /// {@return the end of a log}
    String tail(String log) throws IOException {
        Path file = folder.resolve(log);
        String text = Files.exists(file) ? Files.readString(file) : "";
        return text.substring(Math.max(0, text.length() - 3_000));
    }

    /// {@return kube-scheduler's configuration as the chart ships it}
    String extenderConfig(String stokerUrl) throws IOException {
        return Files.readString(scripts.resolve("scheduler.yaml"))
                .replace("${KUBECONFIG}", kubeconfig())
                .replace("${STOKER_SERVER}", stokerUrl);
    }

    Process startScheduler(String config) throws IOException {
        Path file = Files.writeString(folder.resolve("scheduler.yaml"), config);
        return startLogged(
                "scheduler.log",
                List.of(
                        tool("kube-scheduler"),
                        "--config=" + file,
                        "--secure-port=0",
                        "--leader-elect=false"));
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
        sendAll("POST", count, _ -> path, json);
    }

    void sendAll(String method, int count, IntFunction<String> path, IntFunction<String> json)
            throws IOException {
        var sent = new ArrayDeque<CompletableFuture<ApiServer.Response>>();
        for (int i = 0; i < count || !sent.isEmpty(); i++) {
            if (i < count) {
                sent.add(send(method, path.apply(i), json.apply(i)));
            }
            if ((i >= count || sent.size() == AT_ONCE)
                    && sent.remove().join() instanceof ApiServer.Response response
                    && response.status() / 100 != 2) {
                throw new IOException(
                        "%s %s: %s".formatted(method, path.apply(0), response.reply()));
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

    static String gangLabels(String name, int size) {
        return "'stoker.io/gang': '%s', 'stoker.io/gang-size': '%d'".formatted(name, size);
    }

    static String pod(String name, String labels, int gpus) {
        return "{'metadata': {'name': '%s', 'labels': {%s}}, 'spec': {'schedulerName': 'stoker', 'containers': [{'name': 'a', 'image': 'a', 'resources': {'limits': {'cpu': '1', 'memory': '1Gi', 'nvidia.com/gpu': %d}}}]}}"
                .formatted(name, labels, gpus);
    }

    @Override
    public void close() throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        api.close();
        script("down");
        LiveCluster.delete(folder);
    }
}
