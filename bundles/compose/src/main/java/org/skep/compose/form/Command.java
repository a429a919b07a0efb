package org.skep.compose.form;

import java.util.List;
import java.util.Optional;
import org.skep.compose.Dialect;
import org.skep.compose.tree.Node;
import org.skep.compose.tree.Node.Items;
import org.skep.protocol.value.ValueException;

/** The words of a command: a list, or a text that is split as a shell does. A later file's replace them. */
public record Command() implements Shape {

    public static final Command WORDS = new Command();

    private static final char NO_BREAK_SPACE = '\u00a0';

    /** Unlike with other keys, {@code null} in a later file removes the command. */
    @Override
    public Node joined(Node base, Node over) {
        return over;
    }

    public Optional<List<String>> read(Node node, Dialect dialect, Where where) {
        Value<List<String>> line = new Value<>(text -> split(text, dialect, where), true);
        return node instanceof Items ? Texts.LIST.read(node, where) : line.read(node, where);
    }

    /** A no-break space comes with text from web pages, looks like a space, and ends no word. */
    private static List<String> split(String text, Dialect dialect, Where where) {
        if (text.indexOf(NO_BREAK_SPACE) >= 0) {
            throw new ValueException(text, "a command", "it has a no-break space, so type the spaces anew");
        }
        return CommandSplitter.split(text, dialect, where);
    }
}
