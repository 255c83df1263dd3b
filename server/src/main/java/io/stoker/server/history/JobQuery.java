package io.stoker.server.history;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Conditions on ended jobs, all of which must hold. Immutable.
public final class JobQuery {

    public static final JobQuery ALL = new JobQuery(new Sql("1 = 1"));

    private final Sql where;

    private JobQuery(Sql where) {
        this.where = where;
    }

    Sql where() {
        return where;
    }

    private JobQuery and(String condition, Object... values) {
        return new JobQuery(where.then("and (" + condition + ")", values));
    }

    public JobQuery in(JobColumn column, Collection<?> values) {
        return values.isEmpty()
                ? and("1 = 0")
                : and("%s in (%s)".formatted(column, Sql.marks(values.size())), values.toArray());
    }

    /// Compares as text, in any case.
    public JobQuery is(JobColumn column, String value, boolean equal) {
        return and(
                "lower(cast(%s as varchar)) %s lower(?)".formatted(column, equal ? "=" : "<>"),
                value);
    }

    /// @param text in lower case; looked for in name, user, queue and labels, or as the id
    public JobQuery containing(String text) {
        return and(
                "replace(search, ?, '') <> search or id = ?",
                text,
                text.matches("[1-9]\\d{0,17}") ? Long.parseLong(text) : 0L);
    }

    /// @param value empty for any value
    public JobQuery label(String key, Optional<String> value, boolean present) {
        return and(
                "replace(labels, ?, '') %s labels".formatted(present ? "<>" : "="),
                "\n" + key + "=" + value.map(one -> one + "\n").orElse(""));
    }

    /// Jobs that had not ended before this time.
    public JobQuery since(long at) {
        return and("finished_at >= ?", at);
    }

    /// Jobs that were submitted by this time.
    public JobQuery until(long at) {
        return and("submitted_at <= ?", at);
    }

    public JobQuery after(long id, boolean descending) {
        return and(descending ? "id < ?" : "id > ?", id);
    }

    JobQuery taskId(String id) {
        return and("task_id <> '' and task_id = ?", id);
    }

    /// Jobs of these queues and those below them; of all queues if there are none.
    JobQuery within(List<String> queues) {
        if (queues.isEmpty()) {
            return this;
        }
        return and(
                String.join(
                        " or ",
                        Collections.nCopies(
                                queues.size(), "substr(queue || '/', 1, length(?)) = ?")),
                queues.stream().flatMap(queue -> Stream.of(queue + "/", queue + "/")).toArray());
    }
}
