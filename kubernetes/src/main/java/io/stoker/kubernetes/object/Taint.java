package io.stoker.kubernetes.object;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/// A taint, or a toleration.
///
/// @param key empty in a toleration of every key
/// @param value [#ANY] in a toleration with the operator `Exists`
/// @param effect empty in a toleration of every effect
public record Taint(String key, String value, String effect) {
    public static final String ANY = "*";

    /// What the pods of Stoker's own jobs tolerate.
    public static final List<Taint> OWN =
            List.of(new Taint(Amounts.GPU, ANY, ""), new Taint("stoker.io/dedicated", ANY, ""));

    public static boolean tolerated(List<Taint> taints, List<Taint> tolerations) {
        return taints.stream().allMatch(taint -> tolerations.stream().anyMatch(taint::toleratedBy));
    }

    private boolean toleratedBy(Taint toleration) {
        return (toleration.key.isEmpty() || toleration.key.equals(key))
                && (toleration.value.equals(ANY) || toleration.value.equals(value))
                && (toleration.effect.isEmpty() || toleration.effect.equals(effect));
    }

    /// {@return a label's value that stands for these taints}
    public static String label(List<Taint> taints) {
        String text =
                taints.stream()
                        .map(one -> one.key + "=" + one.value + ":" + one.effect)
                        .collect(Collectors.joining(","));
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 13);
    }
}
