package io.stoker.agent.container;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/// One of the node's images, ready to be copied into an account's cache.
///
/// @param complete whether anybody may pull it; else only what every account can read is copied
/// @param header its KiB and its identity; empty for a folder, whose files can change
/// @param rc its working directory and entry point as enroot's `/etc/rc`; empty for a folder
public record ImageExport(Image image, boolean complete, String header, String rc) {
    private static final String FIELDS =
            "{{.Size}}\001{{.Id}}\001{{.Config.WorkingDir}}\001{{range .Config.Entrypoint}}{{.}}\001{{end}}";

    static ImageExport ofPodman(String podman, String name, Image image, boolean complete)
            throws IOException {
        String said =
                Image.say(List.of(podman, "image", "inspect", "--format", FIELDS, "--", name))
                        .text();
        List<String> fields = List.of(said.split("\001", -1));
        if (fields.size() < 4 || !fields.getFirst().matches("\\d{1,18}")) {
            throw new IOException(
                    "image: `podman image inspect %s` fails on this node".formatted(name));
        }
        String entrypoint =
                fields.subList(3, fields.size() - 1).stream()
                        .map(ImageExport::quoted)
                        .collect(Collectors.joining(" "));
        return new ImageExport(
                image,
                complete,
                "%d %s %s"
                        .formatted(
                                Long.parseLong(fields.getFirst()) >> 10, fields.get(1), complete),
                "cd %s && unset OLDPWD || exit 1\nexec %s \"$@\"\n"
                        .formatted(
                                quoted(fields.get(2).isEmpty() ? "/" : fields.get(2)), entrypoint));
    }

    private static String quoted(String word) {
        return '"' + word.replaceAll("[\"$`\\\\]", "\\\\$0") + '"';
    }
}
