package io.stoker.spec.foreign;

import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.Note;
import io.stoker.spec.text.ShellText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A TorchX application: what `torchx run --dryrun` prints, or the same as YAML or JSON.
final class TorchXApp {
    private static final String APPLICATION = "=== APPLICATION ===";
    private static final String REQUEST = "=== SCHEDULER REQUEST ===";

    private TorchXApp() {}

    static Imported read(String text) {
        int begin = text.indexOf(APPLICATION);
        if (begin < 0) {
            return read(Documents.single(Documents.read(text)));
        }
        int from = begin + APPLICATION.length();
        int end = text.indexOf(REQUEST, from);
        int lines = (int) text.substring(0, from).lines().count();
        return read(PythonLiteral.read(text.substring(from, end < 0 ? text.length() : end), lines));
    }

    private static Imported read(Tree document) {
        List<Note> notes = new ArrayList<>();
        Keys app = Keys.of(document, notes);
        String name = app.text("name").orElse("torchx");
        JobDraft job = new JobDraft().put("name", name);
        job.putPairs("labels", app.pairs("metadata"));
        List<Keys> roles = app.each("roles");
        if (roles.isEmpty()) {
            throw new ImportException("expected an application with roles, found none");
        }
        if (roles.size() == 1) {
            Keys role = roles.getFirst();
            long replicas = role.whole("num_replicas", 1);
            job.putCount("workers", replicas, 1);
            worker(role, job).forEach(job::put);
            long least = role.whole("min_replicas", replicas);
            if (least < replicas) {
                job.putIn("elastic", "min", Json.of(least));
            }
            job.put("retries", Json.of(role.whole("max_retries", 0)));
            job.put(
                    "run",
                    "export TORCHX_RANK0_HOST=${MASTER_ADDR:-localhost}\n"
                            + start(role, name, "STOKER_RANK")
                            + "\n");
        } else {
            several(roles, name, job);
        }
        app.finish();
        return new Imported(job.build(), notes);
    }

    /// Every worker runs the same text, and starts the program of its role.
    private static void several(List<Keys> roles, String name, JobDraft job) {
        List<Json> all = new ArrayList<>();
        StringBuilder run =
                new StringBuilder("export TORCHX_RANK0_HOST=$MASTER_ADDR\ncase $STOKER_ROLE in\n");
        long retries = 0;
        for (Keys role : roles) {
            String called = role.text("name").orElse("role" + all.size());
            Map<String, Json> keys = new LinkedHashMap<>();
            keys.put("name", Json.of(called));
            keys.put("workers", Json.of(role.whole("num_replicas", 1)));
            keys.putAll(worker(role, job));
            all.add(new Json.Obj(keys));
            run.append(ShellText.quoted(called))
                    .append(") ")
                    .append(start(role, name, "STOKER_ROLE_RANK"))
                    .append(" ;;\n");
            retries = Math.max(retries, role.whole("max_retries", 0));
            role.leftOut("min_replicas", "a gang with roles keeps its size");
        }
        job.put("roles", new Json.Arr(all));
        job.put("retries", Json.of(retries));
        job.put("run", run.append("esac\n").toString());
    }

    /// {@return what a role's workers need}
    private static Map<String, Json> worker(Keys role, JobDraft job) {
        role.meaningless("name", "metadata");
        if (!role.text("retry_policy").orElse("").contains("APPLICATION")) {
            role.approximated(
                    "retry_policy",
                    "all workers restart; `retries.scope: worker` replaces only the failed one");
        }
        // Under the local schedulers, the image is the folder in which TorchX ran.
        role.text("image")
                .filter(name -> !name.startsWith("/"))
                .ifPresent(name -> Containers.putImage(role, "image", name, job));
        role.meaningless("base_image", "workspace", "overrides");
        for (Keys mount : role.each("mounts")) {
            if (mount.has("src_path") && !mount.has("permissions")) {
                Containers.putMount(
                        mount,
                        mount.required("src_path", "a folder"),
                        "dst_path",
                        "read_only",
                        job);
            } else {
                mount.missing("dst_path", Containers.NO_VOLUMES);
            }
            mount.meaninglessRest();
        }
        if (!role.pairs("port_map").isEmpty()) {
            role.approximated("port_map", FixedPort.KEPT);
        }
        Keys resource = role.at("resource");
        JobDraft needs = new JobDraft();
        long gpus = resource.whole("gpu", 0);
        long cores = resource.whole("cpu", 0);
        long megabytes = resource.whole("memMB", 0);
        if (gpus > 0) {
            needs.put("gpus", Json.of(gpus));
        }
        if (cores > 0) {
            needs.put("cpus", Json.of(cores));
        }
        if (megabytes > 0) {
            needs.put("memory", Json.of(megabytes + "MiB"));
        }
        resource.at("devices")
                .names()
                .forEach(name -> PodTemplate.request(resource.at("devices"), name, needs));
        if (!resource.at("capabilities").isEmpty()) {
            resource.leftOut("capabilities", "`nodeSelector` chooses nodes by their labels");
        }
        resource.meaningless("tags");
        return needs.build().fields();
    }

    /// {@return the role's program with its variables, TorchX's macros replaced}
    ///
    /// @param rank the variable that counts the replicas of the role
    private static String start(Keys role, String app, String rank) {
        List<String> words = new ArrayList<>();
        role.pairs("env").forEach((name, value) -> words.add(name + "=" + value));
        if (!words.isEmpty()) {
            words.addFirst("env");
        }
        words.add(role.required("entrypoint", "a program"));
        words.addAll(role.texts("args"));
        List<String> filled = new ArrayList<>();
        for (String word : words) {
            filled.add(
                    word.replace("${app_id}", app)
                            .replace("${rank0_env}", "TORCHX_RANK0_HOST")
                            .replace("${img_root}", ".")
                            .replace("$$", "$"));
        }
        return "exec " + ShellText.line(filled).replace("${replica_id}", "'\"$" + rank + "\"'");
    }
}
