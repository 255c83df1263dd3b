package io.stoker.cli.core;

import java.util.List;

/// A verb whose name and help text are fixed.
public abstract class NamedVerb implements Verb {
    private final String name;
    private final Group group;
    private final String summary;
    private final List<String> examples;

    protected NamedVerb(String name, Group group, String summary, List<String> examples) {
        this.name = name;
        this.group = group;
        this.summary = summary;
        this.examples = examples;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final Group group() {
        return group;
    }

    @Override
    public final String summary() {
        return summary;
    }

    @Override
    public final List<String> examples() {
        return examples;
    }
}
