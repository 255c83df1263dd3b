package io.stoker.cli.verb.array;

import io.stoker.api.array.BestTask;
import io.stoker.api.array.Search;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// The lines of `stoker job` about a sweep's search.
public final class SearchText {

    private SearchText() {}

    public static String rules(@Nullable Search search) {
        if (search == null) {
            return "";
        }
        var parts = new ArrayList<String>();
        if (search.metric() != null) {
            parts.add(("max".equals(search.goal()) ? "highest " : "lowest ") + search.metric());
            parts.add("none".equals(search.stop()) ? "all trials run" : "weak trials stop");
        }
        if (search.trials() != null) {
            parts.add("%d drawn with seed %d".formatted(search.trials(), search.seed()));
        }
        return String.join(", ", parts);
    }

    public static String best(@Nullable Search search, @Nullable BestTask best) {
        if (search == null || best == null) {
            return "";
        }
        var text = new StringBuilder(best.name());
        if (best.value() instanceof Double value) {
            text.append(", ").append(search.metric()).append(' ').append(TasksVerb.number(value));
        }
        best.values()
                .forEach((name, value) -> text.append(", ").append(name).append('=').append(value));
        return text.toString();
    }
}
