package io.stoker.spec.foreign;

/// A foreign job description that cannot be read. The message says what was expected.
public final class ImportException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ImportException(String message) {
        super(message);
    }
}
