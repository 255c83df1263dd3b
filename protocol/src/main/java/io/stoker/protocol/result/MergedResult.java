package io.stoker.protocol.result;

import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// One tree, made of the folders that a run left on several disks. A later attempt's file replaces
/// an earlier one, and so does its deletion. Different files of one name from one attempt are all
/// kept: the lowest rank has the name, and the others get their rank into theirs.
///
/// @param items by path, so that each folder comes before what is in it
/// @param removed what attempts have deleted
/// @param notes about renamed files
public record MergedResult(List<Item> items, List<ResultEntry> removed, List<String> notes) {

    private static final int MAX_NOTES = 20;

    private static final ResultEntry FOLDER = ResultEntry.newBuilder().setMode(0755).build();

    /// @param entry as its layer has it
    public record Item(String path, ResultEntry entry, ResultLayer layer) {
        public boolean is(ResultEntry.Kind kind) {
            return entry.getKind() == kind;
        }

        private int rank() {
            return entry.getBeside() > 0 ? entry.getBeside() - 1 : layer.getFolder().getRank();
        }
    }

    /// {@return the tree that readers see} What lay beside the code appears among the outputs.
    ///
    /// @param layers of equal files, that of the first is read
    public static MergedResult visible(SequencedMap<ResultLayer, ResultManifest> layers)
            throws IOException {
        return merge(layers, ResultEntry::getPath);
    }

    /// {@return what readers see of a checkpoint} That is its one file, or what is in its folder.
    /// Parts with different names stay under those.
    public static MergedResult checkpoint(SequencedMap<ResultLayer, ResultManifest> layers)
            throws IOException {
        MergedResult merged = visible(layers);
        List<Item> items = merged.items();
        while (!items.isEmpty() && items.getFirst().is(ResultEntry.Kind.FOLDER)) {
            Item top = items.getFirst();
            String prefix = top.path() + "/";
            if (!items.stream().skip(1).allMatch(one -> one.path().startsWith(prefix))) {
                break;
            }
            items =
                    items.stream()
                            .skip(1)
                            .map(one ->
                                    new Item(
                                            one.path().substring(prefix.length()),
                                            one.entry(),
                                            one.layer()))
                            .toList();
            if (!top.entry().equals(FOLDER)) {
                break;
            }
        }
        return new MergedResult(items, merged.removed(), merged.notes());
    }

    /// {@return the items at and below a path; all for the empty one}
    public List<Item> below(String path) {
        return items.stream()
                .filter(item ->
                        path.isEmpty()
                                || (ResultPaths.text(item.path()) + "/").startsWith(path + "/"))
                .toList();
    }

    /// {@return the tree with the paths of [Manifests#storedPath]}
    public static MergedResult stored(SequencedMap<ResultLayer, ResultManifest> layers)
            throws IOException {
        return merge(layers, Manifests::storedPath);
    }

    private static MergedResult merge(
            SequencedMap<ResultLayer, ResultManifest> layers, Function<ResultEntry, String> pathOf)
            throws IOException {
        var removed = new ArrayList<ResultEntry>();
        var kept = new ArrayList<Item>();
        for (List<Item> versions : newest(layers, pathOf)) {
            List<Item> present =
                    versions.stream().filter(one -> !one.is(ResultEntry.Kind.REMOVED)).toList();
            kept.addAll(present);
            if (present.isEmpty()) {
                removed.add(versions.getFirst().entry());
            }
        }
        kept.sort(
                Comparator.comparing((Item one) -> one.entry().getBeside() > 0)
                        .thenComparingInt(Item::rank));
        var tree = new TreeMap<String, Item>();
        kept.stream()
                .filter(one -> one.is(ResultEntry.Kind.FOLDER))
                .forEach(one -> tree.putIfAbsent(one.path(), one));
        kept.forEach(one -> addParents(one, tree));
        var losers = new ArrayList<Item>();
        for (Item one : kept) {
            if (tree.putIfAbsent(one.path(), one) instanceof Item other
                    && !Manifests.areAlike(one.entry(), other.entry())) {
                losers.add(one);
            }
        }
        var notes = new ArrayList<String>();
        losers.forEach(one -> rename(one, tree, notes));
        return new MergedResult(List.copyOf(tree.values()), removed, notes);
    }

    /// {@return for each stored path, its entries of the last attempt that changed it}
    private static Collection<List<Item>> newest(
            SequencedMap<ResultLayer, ResultManifest> layers, Function<ResultEntry, String> pathOf)
            throws IOException {
        var versions = new LinkedHashMap<String, List<Item>>();
        for (Map.Entry<ResultLayer, ResultManifest> layer : layers.entrySet()) {
            String prefix = layer.getKey().getPrefix();
            for (ResultEntry entry : layer.getValue().getEntriesList()) {
                String path =
                        ResultPaths.requireInside(ResultPaths.join(prefix, pathOf.apply(entry)));
                List<Item> known =
                        versions.computeIfAbsent(
                                prefix + "/" + Manifests.storedPath(entry),
                                _ -> new ArrayList<>(1));
                known.removeIf(one -> one.entry().getAttempt() < entry.getAttempt());
                if (known.isEmpty()
                        || known.getFirst().entry().getAttempt() == entry.getAttempt()) {
                    known.add(new Item(path, entry, layer.getKey()));
                }
            }
        }
        return versions.values();
    }

    private static void addParents(Item item, Map<String, Item> tree) {
        for (String path = ResultPaths.parent(item.path());
                !path.isEmpty() && !tree.containsKey(path);
                path = ResultPaths.parent(path)) {
            tree.put(path, new Item(path, FOLDER, item.layer()));
        }
    }

    private static void rename(Item item, Map<String, Item> tree, List<String> notes) {
        String path = item.path();
        Item other;
        do {
            path = ResultPaths.ofRank(path, item.rank());
            other = tree.putIfAbsent(path, new Item(path, item.entry(), item.layer()));
        } while (other != null && !Manifests.areAlike(other.entry(), item.entry()));
        if (notes.size() < MAX_NOTES) {
            notes.add(
                    ResultPaths.text(
                            "the job wrote different files named %s; that of rank %d is %s"
                                    .formatted(item.path(), item.rank(), path)));
        }
    }

    /// {@return the files by the folder from which they are read}
    public static SequencedMap<ResultLayer, List<Item>> filesByLayer(List<Item> items) {
        var files = new LinkedHashMap<ResultLayer, List<Item>>();
        items.stream()
                .filter(one -> one.is(ResultEntry.Kind.FILE))
                .forEach(
                        one -> files.computeIfAbsent(one.layer(), _ -> new ArrayList<>()).add(one));
        return files;
    }
}
