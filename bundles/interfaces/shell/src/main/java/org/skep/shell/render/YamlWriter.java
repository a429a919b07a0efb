package org.skep.shell.render;

import java.util.regex.Pattern;
import org.skep.template.Bytes;
import org.skep.template.Nanoseconds;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.RepresentToNode;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.representer.StandardRepresenter;

/** Writes trees of maps, lists and scalars as YAML. */
final class YamlWriter {

    /**
     * Unquoted scalars that a YAML 1.1 or 1.2 parser would read as a boolean, null, a merge key, a number or a time.
     */
    private static final Pattern AMBIGUOUS = Pattern.compile(
            "true|false|yes|no|on|off|y|n|null|~|<<|="
                    + "|[-+]?(?:0[xob][0-9a-f]++|\\.inf|\\.nan|(?:\\d[\\d:]*+(?:\\.\\d*+)?|\\.\\d++)(?:e[-+]?\\d++)?)"
                    + "|\\d{4}-\\d\\d?-\\d\\d?(?:[t ].*)?",
            Pattern.CASE_INSENSITIVE);

    private YamlWriter() {}

    static String dump(Object value) {
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setDereferenceAliases(true)
                .build();
        return new Dump(settings, new DataRepresenter(settings)).dumpToString(value);
    }

    /** Writes template value types as plain data, as the JSON output does, and quotes ambiguous strings. */
    private static final class DataRepresenter extends StandardRepresenter {
        DataRepresenter(DumpSettings settings) {
            super(settings);
            RepresentToNode standard = representers.get(String.class);
            // Ignore underscores when matching, because YAML 1.1 allows them in numbers.
            representers.put(
                    String.class,
                    text -> AMBIGUOUS.matcher(text.toString().replace("_", "")).matches()
                            ? representScalar(Tag.STR, text.toString(), ScalarStyle.SINGLE_QUOTED)
                            : standard.representData(text));
            representers.put(Nanoseconds.class, time -> represent(((Nanoseconds) time).longValue()));
            representers.put(Bytes.class, bytes -> represent(bytes.toString()));
        }
    }
}
