package io.stoker.cli.verb.log;

import io.stoker.cli.core.OutputFormat;
import io.stoker.client.Query;

/// Which lines of a job's log are wanted, and how they are shown.
///
/// @param ranks such as `3` or `0-7,12`; empty for all
/// @param tailLines only so many of each rank to begin with; 0 for all
/// @param since how long ago, or a time; empty for all
/// @param pattern regular expression that they must have in them; empty for all
/// @param form how each is shown
public record LineChoice(String ranks, long tailLines, String since, String pattern, Form form) {

    /// How a line is shown.
    public enum Form {
        /// As it was printed, with its rank where there are several.
        TEXT,
        /// The same, with the time before it.
        TIMED,
        /// A JSON object.
        JSON
    }

    /// Everything, as it was printed.
    public static final LineChoice ALL = new LineChoice("", 0, "", "", Form.TEXT);

    /// {@return everything, as one object a line where the format asks for JSON}
    public static LineChoice all(OutputFormat format) {
        return format == OutputFormat.JSON || format == OutputFormat.JSONL
                ? new LineChoice("", 0, "", "", Form.JSON)
                : ALL;
    }

    /// {@return the same of these ranks only}
    public LineChoice ofRanks(String value) {
        return new LineChoice(value, tailLines, since, pattern, form);
    }

    /// {@return whether several lines may come as one item of bytes} JSON is printed item by item.
    boolean isJoined() {
        return form != Form.JSON;
    }

    /// {@return the choice as parameters of a request}
    ///
    /// @param attempt its number, 0 for the newest
    public Query query(long attempt) {
        return Query.NONE
                .with("attempt", attempt == 0 ? null : attempt)
                .with("rank", ranks.isEmpty() ? null : ranks)
                .with("since", since.isEmpty() ? null : since)
                .with("grep", pattern.isEmpty() ? null : pattern);
    }

    /// {@return the same as parameters of the first request}
    Query firstQuery(long attempt) {
        return query(attempt).with("tail", tailLines == 0 ? null : tailLines);
    }
}
