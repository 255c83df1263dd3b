package io.stoker.spec.document;

/// A place in a text, both counted from 1.
///
/// @param source the file or option that messages name; empty for a request body
/// @param line 0 when the value did not come from a line
public record Mark(String source, int line, int column) {
    /// A place in a text without a name.
    public Mark(int line, int column) {
        this("", line, column);
    }

    /// {@return `source:line:column`, as editors read it}
    public String place() {
        return line == 0 ? source : "%s:%d:%d".formatted(source, line, column);
    }
}
