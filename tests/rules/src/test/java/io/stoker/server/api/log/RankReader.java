package io.stoker.server.api.log;

/// Lets the fuzz test reach readers that are not public.
public final class RankReader {

    private RankReader() {}

    public static Object ranks(String text) {
        return RankSet.read(text).map(ranks -> ranks.has(3));
    }

    public static Object cursor(String text) {
        return LineCursor.read(text);
    }
}
