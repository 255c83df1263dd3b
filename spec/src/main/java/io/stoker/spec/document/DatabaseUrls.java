package io.stoker.spec.document;

/// JDBC URLs in settings, logs and error messages.
public final class DatabaseUrls {

    private DatabaseUrls() {}

    /// {@return a text with a URL in it, as it may be shown}
    public static String withoutPassword(String text) {
        return text.replaceAll("(?i)(password=)[^&]*", "$1***")
                .replaceAll("(//[^/:@]*:)[^/]*@", "$1***@");
    }
}
