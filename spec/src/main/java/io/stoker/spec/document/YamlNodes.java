package io.stoker.spec.document;

import java.util.ArrayList;
import java.util.List;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/// Reads YAML of people we do not know. The library goes one call deeper with each level of
/// nesting, so a small file could use up a thread's stack: the levels are counted before.
final class YamlNodes {

    private YamlNodes() {}

    /// {@return the documents in a text}
    ///
    /// @throws YamlEngineException when it is not YAML, or nested deeper than [Tree#MAX_DEPTH]
    static List<Node> compose(String text, LoadSettings settings) {
        Parser parser = new ParserImpl(settings, new StreamReader(settings, text));
        try {
            List<Node> documents = new ArrayList<>();
            new Composer(settings, new Levels(parser)).forEachRemaining(documents::add);
            return documents;
        } catch (NumberFormatException escape) {
            throw new YamlEngineException("an escape in double quotes names no character");
        } catch (IndexOutOfBoundsException inItsMessage) {
            // The library fails to quote the place of a mistake that stands behind an emoji.
            throw new YamlEngineException("a quote or a bracket is not closed");
        }
    }

    /// Counts how deep the events of a parser go.
    private static final class Levels implements Parser {
        private final Parser events;
        private int level;

        Levels(Parser events) {
            this.events = events;
        }

        @Override
        public Event next() {
            Event event = events.next();
            switch (event.getEventId()) {
                case SequenceStart, MappingStart -> level++;
                case SequenceEnd, MappingEnd -> level--;
                default -> {}
            }
            if (level > Tree.MAX_DEPTH) {
                throw new YamlEngineException("nested deeper than " + Tree.MAX_DEPTH + " levels");
            }
            return event;
        }

        @Override
        public boolean checkEvent(Event.ID kind) {
            return events.checkEvent(kind);
        }

        @Override
        public Event peekEvent() {
            return events.peekEvent();
        }

        @Override
        public boolean hasNext() {
            return events.hasNext();
        }
    }
}
