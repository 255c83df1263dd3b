package io.stoker.spec.foreign;

import io.stoker.model.feature.BindMount;
import io.stoker.spec.json.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The image and the volumes of an imported job. What the job file cannot keep is left to do.
final class Containers {
    static final String NO_VOLUMES =
            "put these files on the nodes and name them in `mounts`, or send them with `upload`";

    private Containers() {}

    static void putImage(Keys holder, String key, String image, JobDraft job) {
        if (!job.has("image")) {
            job.put("image", image);
        } else if (!job.get("image").text().equals(image)) {
            holder.missing(
                    key, "all workers of a job have one image, here " + job.get("image").text());
        }
    }

    /// Adds the image of a pod's container.
    static void putImage(Keys container, JobDraft job) {
        container.text("image").ifPresent(image -> putImage(container, "image", image, job));
    }

    /// Adds the folders of its node that a pod's container mounts.
    static void putVolumes(Keys pod, Keys container, JobDraft job) {
        Map<String, Keys> volumes = new TreeMap<>();
        for (Keys volume : pod.each("volumes")) {
            volumes.put(volume.text("name").orElse(""), volume);
            volume.meaninglessRest();
        }
        for (Keys one : container.each("volumeMounts")) {
            Keys volume = volumes.get(one.text("name").orElse(""));
            if (volume != null && volume.has("hostPath")) {
                Keys host = volume.at("hostPath");
                host.meaningless("type");
                String path = host.required("path", "a folder of the node");
                putMount(
                        one,
                        path + one.text("subPath").map(sub -> "/" + sub).orElse(""),
                        "mountPath",
                        "readOnly",
                        job);
            } else if (one.text("mountPath").filter("/dev/shm"::equals).isEmpty()) {
                // Every worker has shared memory of its own.
                one.missing("name", NO_VOLUMES);
            }
            one.meaninglessRest();
        }
    }

    static void putMount(
            Keys entry, String source, String targetKey, String readOnlyKey, JobDraft job) {
        var mount =
                new BindMount(
                        source,
                        entry.text(targetKey).orElse(source),
                        !entry.text(readOnlyKey).orElse("").equalsIgnoreCase("true"));
        List<Json> before = job.has("mounts") ? job.get("mounts").items() : List.of();
        job.putTexts(
                "mounts",
                Stream.concat(before.stream().map(Json::text), Stream.of(mount.text()))
                        .distinct()
                        .toList());
    }
}
