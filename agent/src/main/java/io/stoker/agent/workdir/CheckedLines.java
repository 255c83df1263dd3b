package io.stoker.agent.workdir;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// The lines of an agent's journal that their checksums prove. Each write ends with a line `seen 0
/// CHECKSUM`, which earlier releases read as a fact without effect.
///
/// @param damaged whether a write was left out because it does not match its checksum
public record CheckedLines(List<String> lines, boolean damaged) {
    private static final String PREFIX = "seen 0 ";

    /// {@return whole lines, followed by their checksum}
    public static String seal(String lines) {
        return lines + checksum(lines) + '\n';
    }

    /// An unfinished last write does not count. Without any checksum, an earlier release wrote the
    /// file, and all whole lines count.
    public static CheckedLines read(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        List<String> proved = new ArrayList<>();
        List<String> pending = new ArrayList<>();
        boolean checked = false;
        boolean damaged = false;
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            if (!line.startsWith(PREFIX)) {
                pending.add(line);
                continue;
            }
            checked = true;
            if (line.equals(checksum(pending.isEmpty() ? "" : String.join("\n", pending) + '\n'))) {
                proved.addAll(pending);
            } else {
                damaged = true;
            }
            pending.clear();
        }
        return new CheckedLines(checked ? proved : pending, damaged);
    }

    private static String checksum(String lines) {
        var crc = new CRC32C();
        crc.update(lines.getBytes(StandardCharsets.UTF_8));
        return PREFIX + Long.toHexString(crc.getValue());
    }
}
