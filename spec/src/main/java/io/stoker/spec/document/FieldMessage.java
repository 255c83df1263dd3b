package io.stoker.spec.document;

/// A refusal in the format `FIELD: TEXT`, in which the model's constructors throw.
///
/// @param field empty when the refusal names none
public record FieldMessage(String field, String text) {

    public static FieldMessage of(IllegalArgumentException refused) {
        return of(String.valueOf(refused.getMessage()));
    }

    public static FieldMessage of(String message) {
        int colon = message.indexOf(": ");
        return colon > 0
                ? new FieldMessage(message.substring(0, colon), message.substring(colon + 2))
                : new FieldMessage("", message);
    }
}
