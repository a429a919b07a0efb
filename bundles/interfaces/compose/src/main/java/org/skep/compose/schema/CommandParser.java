package org.skep.compose.schema;

import java.util.List;
import java.util.Optional;
import org.skep.compose.Dialect;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Sequence;
import org.skep.protocol.value.ValueException;

/**
 * Parses a command: a list of arguments, or a string that is split with shell quoting rules. A later file replaces the
 * whole command.
 */
public record CommandParser() implements MergeRule {

    public static final CommandParser INSTANCE = new CommandParser();

    private static final char NO_BREAK_SPACE = '\u00a0';

    /**
     * Always returns the later value. Unlike for other keys, {@code null} in a later file therefore removes the
     * command.
     */
    @Override
    public YamlNode merge(YamlNode base, YamlNode override) {
        return override;
    }

    public Optional<List<String>> read(YamlNode node, Dialect dialect, ValuePath where) {
        ScalarParser<List<String>> stringParser =
                new ScalarParser<>(text -> split(text, dialect, where), /* allowEmpty= */ true);
        return node instanceof Sequence ? StringListParser.INSTANCE.read(node, where) : stringParser.read(node, where);
    }

    /**
     * Rejects no-break spaces. They are common in text copied from web pages, and look like spaces but do not separate
     * arguments.
     */
    private static List<String> split(String text, Dialect dialect, ValuePath where) {
        if (text.indexOf(NO_BREAK_SPACE) >= 0) {
            throw new ValueException(text, "a command", "it contains a no-break space, so retype the spaces");
        }
        return CommandSplitter.split(text, dialect, where);
    }
}
