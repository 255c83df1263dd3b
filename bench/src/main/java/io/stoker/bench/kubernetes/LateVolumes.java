package io.stoker.bench.kubernetes;

import java.io.IOException;

/// Volumes that are made on request. kube-scheduler sends a pod's bind only once its volume is
/// there, so the binds of the rest of its gang stay held until then.
final class LateVolumes {
    private static final String CLAIMS = "/api/v1/namespaces/default/persistentvolumeclaims";
    private static final String KIND =
            "'storageClassName': 'late', 'accessModes': ['ReadWriteOnce']";

    private final ControlPlane plane;

    LateVolumes(ControlPlane plane) throws IOException {
        this.plane = plane;
        plane.create(
                "/apis/storage.k8s.io/v1/storageclasses",
                1,
                _ ->
                        "{'metadata': {'name': 'late'}, 'provisioner': 'example.com/late', 'volumeBindingMode': 'WaitForFirstConsumer'}");
    }

    void claim(int gang) throws IOException {
        plane.create(
                CLAIMS,
                1,
                _ ->
                        "{'metadata': {'name': 'v%d'}, 'spec': {%s, 'resources': {'requests': {'storage': '1Gi'}}}}"
                                .formatted(gang, KIND));
    }

    static String mount(String pod, int gang) {
        return pod.replace(
                "'containers'",
                "'volumes': [{'name': 'v', 'persistentVolumeClaim': {'claimName': 'v%d'}}], 'containers'"
                        .formatted(gang));
    }

    boolean awaited(int gang) throws IOException {
        return plane.get(CLAIMS + "/v" + gang)
                .at("/metadata/annotations")
                .has("volume.kubernetes.io/selected-node");
    }

    void provide(int gang) throws IOException {
        plane.create(
                "/api/v1/persistentvolumes",
                1,
                _ ->
                        "{'metadata': {'name': 'v%d'}, 'spec': {%s, 'capacity': {'storage': '1Gi'}, 'hostPath': {'path': '/v'}}}"
                                .formatted(gang, KIND));
        plane.sendAll(
                "PATCH",
                1,
                _ -> CLAIMS + "/v" + gang,
                _ ->
                        "{'metadata': {'annotations': {'pv.kubernetes.io/bind-completed': 'yes'}}, 'spec': {'volumeName': 'v%d'}}"
                                .formatted(gang));
    }
}
