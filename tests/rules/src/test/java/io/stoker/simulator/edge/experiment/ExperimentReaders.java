package io.stoker.simulator.edge.experiment;

/// Lets the fuzz test reach readers that are not public.
public final class ExperimentReaders {

    private ExperimentReaders() {}

    public static Object tree(String text) {
        return Section.parse("file", text);
    }
}
