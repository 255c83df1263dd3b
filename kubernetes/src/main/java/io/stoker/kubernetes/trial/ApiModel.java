package io.stoker.kubernetes.trial;

import io.stoker.kubernetes.object.Call;
import io.stoker.kubernetes.object.Pod;
import io.stoker.kubernetes.object.PodBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// What the apiserver does with the calls for pods. `ApiContractTest` holds it to the real one.
public final class ApiModel {
    private final Map<String, Pod> pods = new TreeMap<>();
    private final BiConsumer<Pod, Boolean> watch;

    /// @param watch hears of each change, and whether the pod is gone with it
    public ApiModel(BiConsumer<Pod, Boolean> watch) {
        this.watch = watch;
    }

    public List<Pod> pods() {
        return List.copyOf(pods.values());
    }

    public Optional<Pod> pod(String key) {
        return Optional.ofNullable(pods.get(key));
    }

    public void put(Pod pod) {
        pods.put(pod.key(), pod);
        watch.accept(pod, false);
    }

    public void remove(Pod pod) {
        if (pods.remove(pod.key()) instanceof Pod last) {
            watch.accept(last, true);
        }
    }

    /// {@return the status of the response} A bind is not checked against its node.
    public int apply(Call call) {
        Pod pod = pods.get(call.pod().key());
        if (call instanceof Call.Create) {
            if (pod != null) {
                return 409;
            }
            Pod made = call.pod();
            put(PodBuilder.builder(made).uid("uid-" + made.name()).deleting(false).build());
            return 201;
        }
        if (pod == null) {
            return 404;
        }
        boolean other = !call.pod().uid().isEmpty() && !call.pod().uid().equals(pod.uid());
        if (call instanceof Call.Bind) {
            if (other || !pod.node().isEmpty() || pod.deleting()) {
                return 409;
            }
            put(
                    pod.boundTo(call.pod().node(), call.pod().placement())
                            .annotated(call.pod().traits().annotations()));
            return 201;
        }
        if (!stops(call)) {
            return 200;
        }
        if (other) {
            return 409;
        }
        if (pod.node().isEmpty() || pod.finished()) {
            remove(pod);
        } else {
            // It keeps its place until its kubelet has stopped it.
            put(pod.with(true, pod.status()));
        }
        return 200;
    }

    private static boolean stops(Call call) {
        return call instanceof Call.Delete
                || call instanceof Call.Kill
                || call instanceof Call.Terminate;
    }
}
