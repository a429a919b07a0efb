package org.skep.compose.tree;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;
import org.skep.compose.tree.YamlNode.Tag;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Builds YAML nodes with positions from parser events. Using events allows the depth and size limits, including alias
 * expansion, to be enforced while the tree is built.
 */
public final class YamlReader {

    /** The limit in bytes. */
    public static final int MAX_FILE_SIZE = 8 << 20;

    private static final int MIN_BUFFER_SIZE = 1024;
    private static final int MAX_DEPTH = 100;
    private static final int MAX_VALUES = 500_000;

    /** The decoded text, the parser's buffers for a long line, and the values. */
    private static final int BYTES_PER_FILE_BYTE = 12;

    private static final String MERGE_KEY = "<<";

    private final SourceOrigin origin;
    private final ProblemCollector problems;
    private final Iterator<Event> events;
    private final Map<Anchor, Anchored> anchors = new HashMap<>();
    private int depth;
    private int valueCount;

    /**
     * The value that an anchor refers to.
     *
     * @param node empty while the anchored value is still being read, so that a recursive alias can be detected
     * @param valueCount the number of values in the node, including the node itself
     */
    private record Anchored(Optional<YamlNode> node, int valueCount) {}

    private static final class InvalidYamlException extends RuntimeException {

        private static final long serialVersionUID = 1L;
        private final transient SourcePosition at;

        InvalidYamlException(SourcePosition at, String message) {
            super(message);
            this.at = at;
        }
    }

    private YamlReader(SourceOrigin origin, String text, ProblemCollector problems) {
        this.origin = origin;
        this.problems = problems;
        LoadSettings settings = LoadSettings.builder()
                .setLabel(origin.file())
                .setCodePointLimit(MAX_FILE_SIZE)
                // The parser copies the start of a long line again for each buffer that it reads.
                .setBufferSize(text.lines().mapToInt(String::length).reduce(MIN_BUFFER_SIZE, Math::max))
                .build();
        this.events = new Parse(settings).parseString(text).iterator();
    }

    /** Returns all documents of a file. If the file is invalid, reports a problem and returns an empty list. */
    public static List<YamlNode> read(SourceOrigin origin, byte[] content, ProblemCollector problems) {
        if (content.length > MAX_FILE_SIZE) {
            problems.error(
                    new SourcePosition(origin, 0, 0), "the file is larger than " + (MAX_FILE_SIZE >> 20) + " MiB");
            return List.of();
        }
        ParserMemory.reserve((long) BYTES_PER_FILE_BYTE * content.length);
        try {
            return parse(origin, String.join("\n", TextLines.of(content)) + "\n", problems);
        } catch (TextException e) {
            problems.error(new SourcePosition(origin, e.line(), 1), e.getMessage());
            return List.of();
        }
    }

    private static List<YamlNode> parse(SourceOrigin origin, String text, ProblemCollector problems) {
        try {
            return new YamlReader(origin, text, problems).readDocuments();
        } catch (InvalidYamlException e) {
            problems.error(e.at, e.getMessage());
        } catch (MarkedYamlEngineException e) {
            SourcePosition at =
                    e.getProblemMark().map(mark -> toPosition(origin, mark)).orElse(new SourcePosition(origin, 0, 0));
            problems.error(at, SyntaxErrorMessages.explain(e, text));
        } catch (ReaderException e) {
            int line = SyntaxErrorMessages.lineOf(text, text.indexOf(e.getCodePoint()));
            problems.error(
                    new SourcePosition(origin, line, 1),
                    String.format(
                            "invalid control character U+%04X: delete it, or write it as \"\\u%1$04X\"",
                            e.getCodePoint()));
        } catch (YamlEngineException e) {
            problems.error(new SourcePosition(origin, 0, 0), "invalid YAML: " + ProblemCollector.quote(e.getMessage()));
        }
        return List.of();
    }

    private List<YamlNode> readDocuments() {
        List<YamlNode> documents = new ArrayList<>();
        while (events.hasNext()) {
            Event event = events.next();
            if (event instanceof NodeEvent start) {
                documents.add(readNode(start));
                anchors.clear();
            }
        }
        return documents;
    }

    private YamlNode readNode(NodeEvent event) {
        SourcePosition at = position(event);
        if (event instanceof AliasEvent alias) {
            return resolveAlias(alias, at);
        }
        countValues(1, at);
        ParserMemory.reserve(ParserMemory.VALUE_BYTES);
        int countAtNodeStart = valueCount;
        Optional<Anchor> anchor = event.getAnchor();
        anchor.ifPresent(name -> anchors.put(name, new Anchored(Optional.empty(), 0)));
        YamlNode node = event instanceof ScalarEvent scalar
                ? new Scalar(at, tag(scalar.getTag()), scalar.getValue(), !scalar.isPlain(), "")
                : readCollection((CollectionStartEvent) event, at);
        anchor.ifPresent(name -> anchors.put(name, new Anchored(Optional.of(node), valueCount - countAtNodeStart + 1)));
        return node;
    }

    private YamlNode resolveAlias(AliasEvent event, SourcePosition at) {
        Anchor anchor = event.getAnchor().orElseThrow();
        Anchored anchored = anchors.get(anchor);
        if (anchored == null) {
            throw new InvalidYamlException(at, "the anchor &" + anchor + " is not defined earlier in this file");
        }
        countValues(anchored.valueCount, at);
        anchored.node.ifPresent(ParserMemory::reserveCopy);
        return anchored.node.orElseThrow(
                () -> new InvalidYamlException(at, "*" + anchor + " is recursive: it is used inside &" + anchor));
    }

    /**
     * Enforces the limit on the number of values. Each use of an alias adds all values of the anchored node, because
     * later processing visits them once per use.
     */
    private void countValues(int count, SourcePosition at) {
        valueCount += count;
        if (valueCount > MAX_VALUES) {
            throw new InvalidYamlException(at, "the file has more than " + MAX_VALUES + " values, including aliases");
        }
    }

    private YamlNode readCollection(CollectionStartEvent event, SourcePosition at) {
        if (++depth > MAX_DEPTH) {
            throw new InvalidYamlException(at, "values are nested more than " + MAX_DEPTH + " levels deep");
        }
        Tag tag = tag(event.getTag());
        YamlNode node = event.getEventId() == Event.ID.SequenceStart
                ? new Sequence(at, tag, readItems())
                : new Mapping(at, tag, readFields());
        depth--;
        return node;
    }

    private List<YamlNode> readItems() {
        List<YamlNode> items = new ArrayList<>();
        Event event = events.next();
        while (event.getEventId() != Event.ID.SequenceEnd) {
            items.add(readNode((NodeEvent) event));
            event = events.next();
        }
        return items;
    }

    private Map<String, Field> readFields() {
        Map<String, Field> fields = new LinkedHashMap<>();
        List<YamlNode> mergeKeyValues = new ArrayList<>();
        Event event = events.next();
        while (event.getEventId() != Event.ID.MappingEnd) {
            YamlNode key = readNode((NodeEvent) event);
            YamlNode value = readNode((NodeEvent) events.next());
            if (!(key instanceof Scalar name)) {
                throw new InvalidYamlException(key.position(), "a key must be a string, not a list or mapping");
            }
            if (name.text().equals(MERGE_KEY) && !name.quoted()) {
                mergeKeyValues.add(value);
            } else {
                Field firstDefinition = fields.putIfAbsent(name.text(), new Field(key.position(), value));
                if (firstDefinition != null) {
                    problems.error(
                            key.position(),
                            "duplicate key " + ProblemCollector.quote(name.text()) + ", first defined in line "
                                    + firstDefinition.keyPosition().line());
                }
            }
            event = events.next();
        }
        mergeKeyValues.forEach(node -> merge(node, fields));
        return fields;
    }

    /**
     * Applies a YAML merge key ({@code <<}). The mapping's own keys take precedence regardless of where the merge key
     * is, and an earlier merged mapping takes precedence over a later one.
     */
    private void merge(YamlNode mergeKeyValue, Map<String, Field> fields) {
        if (mergeKeyValue instanceof Mapping source) {
            source.fields().forEach(fields::putIfAbsent);
        } else if (mergeKeyValue instanceof Sequence sources) {
            sources.items().forEach(source -> merge(source, fields));
        } else if (mergeKeyValue.isPresent()) {
            problems.error(mergeKeyValue.position(), "<< requires a mapping, such as *anchor");
        }
    }

    private static Tag tag(Optional<String> tag) {
        return switch (tag.orElse("")) {
            case "!reset" -> Tag.RESET;
            case "!override" -> Tag.OVERRIDE;
            default -> Tag.NONE;
        };
    }

    private SourcePosition position(Event event) {
        return event.getStartMark().map(mark -> toPosition(origin, mark)).orElse(new SourcePosition(origin, 0, 0));
    }

    private static SourcePosition toPosition(SourceOrigin origin, Mark mark) {
        return new SourcePosition(origin, mark.getLine() + 1, mark.getColumn() + 1);
    }
}
