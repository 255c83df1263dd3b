package io.stoker.server.http;

import io.stoker.model.NodeImage;
import io.stoker.model.Realm;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Adds the size of the largest node to the refusal of a worker with more GPUs than any node has.
final class LargestNode {
    private static final Pattern NEEDS =
            Pattern.compile("each needs (\\d{1,9}) GPUs?\\b.*? on one (real|simulated) node\\)");

    private LargestNode() {}

    /// {@return the message with the note, or unchanged if some node has enough GPUs}
    ///
    /// @param message as [StoredText#plain] returns it
    static String noted(String message, Views views) {
        Matcher found = NEEDS.matcher(message);
        if (!found.find()) {
            return message;
        }
        int largest = maxGpus(views, Realm.valueOf(found.group(2).toUpperCase(Locale.ROOT)));
        if (largest >= Integer.parseInt(found.group(1))) {
            return message;
        }
        String note =
                largest == 0
                        ? "; no node has a GPU"
                        : "; the largest node has %d GPU%s"
                                .formatted(largest, largest == 1 ? "" : "s");
        return message.substring(0, found.end()) + note + message.substring(found.end());
    }

    // Includes the nodes that a pool could start.
    private static int maxGpus(Views views, Realm realm) {
        return Stream.concat(
                        Stream.concat(views.nodes().stream(), views.suspendedNodes().stream())
                                .map(NodeImage::spec),
                        views.pools().stream().flatMap(pool -> pool.shape(List.of()).stream()))
                .filter(node -> node.realm() == realm)
                .mapToInt(node -> node.gpus().size())
                .max()
                .orElse(0);
    }
}
