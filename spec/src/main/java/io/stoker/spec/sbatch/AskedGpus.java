package io.stoker.spec.sbatch;

import io.stoker.spec.document.GpuNames;
import io.stoker.spec.document.Mark;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// GPUs as an option of Slurm names them: `8`, `h100:8`, `nvidia_h100_80gb_hbm3:8`,
/// `a100_1g.10gb:1`.
///
/// @param type as Stoker calls it, such as `H100`; empty for any
/// @param mig the MIG slice, such as `1g.10gb`; empty for whole GPUs
/// @param count how many
public record AskedGpus(String type, String mig, long count) {
    static final String EXPECTED = "a number of GPUs of one type, such as 8 or h100:8";

    private static final Pattern SLICE = Pattern.compile("(?:(.*)[_-])?(\\d+g\\.\\d+gb)");
    private static final Mark NOWHERE = new Mark(1, 1);

    /// {@return what the text asks for; empty when it is no number of GPUs of one type}
    public static Optional<AskedGpus> of(String text) {
        int colon = text.lastIndexOf(':');
        String last = text.substring(colon + 1);
        boolean counted = last.matches("\\d{1,6}");
        String type = counted ? text.substring(0, Math.max(0, colon)) : text;
        if (text.isEmpty() || !type.matches("[A-Za-z0-9_.-]*")) {
            return Optional.empty();
        }
        long count = counted ? Long.parseLong(last) : 1;
        Matcher slice = SLICE.matcher(type.toLowerCase(Locale.ROOT));
        if (slice.matches()) {
            String of = slice.group(1);
            return Optional.of(
                    new AskedGpus(of == null ? "" : GpuNames.model(of), slice.group(2), count));
        }
        // The job file reads the size in a name such as a100-80gb.
        String name =
                GpuNames.minMemoryMib(type) > 0
                        ? type.toUpperCase(Locale.ROOT)
                        : GpuNames.card(type);
        return Optional.of(new AskedGpus(name, "", count));
    }

    boolean typed() {
        return !type.isEmpty() || !mig.isEmpty();
    }

    AskedGpus times(long factor) {
        return new AskedGpus(type, mig, count * factor);
    }

    /// {@return so many for each of some nodes, rounded up}
    AskedGpus among(long nodes) {
        return new AskedGpus(type, mig, (count + nodes - 1) / nodes);
    }

    /// {@return the value of `gpus` in a job file}
    Tree tree() {
        if (mig.isEmpty()) {
            return type.isEmpty() ? JobTree.number(count) : JobTree.text(type + ":" + count);
        }
        List<Tree.Entry> entries = new ArrayList<>();
        entries.add(new Tree.Entry("mig", NOWHERE, JobTree.text(mig)));
        if (!type.isEmpty()) {
            entries.add(new Tree.Entry("type", NOWHERE, JobTree.text(type)));
        }
        if (count > 1) {
            entries.add(new Tree.Entry("count", NOWHERE, JobTree.number(count)));
        }
        return new Tree.Entries(entries, NOWHERE);
    }
}
