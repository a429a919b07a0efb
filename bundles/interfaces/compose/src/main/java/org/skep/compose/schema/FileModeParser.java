package org.skep.compose.schema;

import java.util.Optional;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.value.ValueException;

/** Parses file permissions. A number with a leading zero is octal; any other number is decimal, as in YAML. */
public record FileModeParser() implements ValueParser<Integer> {

    private static final int OCTAL = 8;
    private static final ScalarParser<Integer> MODE = ScalarParser.of(FileModeParser::parse);

    @Override
    public Optional<Integer> read(YamlNode node, ValuePath where) {
        Optional<Integer> mode = MODE.read(node, where);
        if (mode.isPresent() && !((Scalar) node).text().startsWith("0")) {
            where.warn("a mode without a leading 0 is decimal: in octal, this mode is 0"
                    + Integer.toOctalString(mode.get()));
        }
        return mode;
    }

    private static int parse(String text) {
        if (text.matches("0o?[0-7]{1,5}")) {
            return Integer.parseInt(text.replace("o", ""), OCTAL);
        }
        if (text.matches("0|[1-9]\\d{0,4}")) {
            return Integer.parseInt(text);
        }
        throw new ValueException(text, "a file mode", "use an octal number such as 0440");
    }
}
