package io.stoker.kubernetes.edge;

import io.stoker.kubernetes.object.Binding;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The settings for scheduling pods.
///
/// @param namespace for the pods of Stoker's own jobs; empty for that of the kubeconfig
/// @param templateNamespace holds the pod templates of queues; empty for none
public record KubeSettings(
        String kubeconfig,
        String namespace,
        Binding binding,
        List<String> schedulerNames,
        String templateNamespace,
        boolean limitsGrowth) {
    /// Takes the settings as they are written, already checked.
    public static KubeSettings of(
            String kubeconfig,
            String namespace,
            String binding,
            String schedulerNames,
            String templateNamespace,
            boolean limitsGrowth) {
        return new KubeSettings(
                kubeconfig,
                namespace,
                Binding.valueOf(binding.toUpperCase(Locale.ROOT)),
                Stream.of(schedulerNames.split(",")).map(String::strip).toList(),
                templateNamespace,
                limitsGrowth);
    }
}
