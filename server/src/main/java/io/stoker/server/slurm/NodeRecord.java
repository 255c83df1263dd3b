package io.stoker.server.slurm;

import io.stoker.model.HostList;
import io.stoker.model.NodeImage;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Locale;

/// `scontrol show node`: nodes as `Name=value` pairs.
record NodeRecord(Views views) {

    /// {@return the nodes of these names, all when there is none}
    String text(List<String> lists) {
        List<String> names = HostList.names(String.join(",", lists));
        StringBuilder text = new StringBuilder();
        for (NodeImage node : views.nodes()) {
            if (names.isEmpty() || names.contains(node.spec().name())) {
                text.append(text(node));
            }
        }
        return text.isEmpty()
                ? "Node " + String.join(",", lists) + " not found\n"
                : text.toString();
    }

    private static String text(NodeImage node) {
        String state = NodeWords.use(node).word.toUpperCase(Locale.ROOT) + NodeWords.mark(node);
        return String.join(
                "\n   ",
                "NodeName=%s NodeAddr=%s".formatted(node.spec().name(), node.spec().address()),
                "CPUAlloc=%d CPUTot=%d".formatted(NodeWords.heldCores(node), NodeWords.cores(node)),
                "Gres=%s GresUsed=gpu:%d".formatted(NodeWords.gres(node), NodeWords.heldGpus(node)),
                "RealMemory=%d AllocMem=%d"
                        .formatted(node.spec().memoryMib(), node.heldMemoryMib()),
                "State=%s Reason=%s\n\n".formatted(state, NodeWords.reason(node)));
    }
}
