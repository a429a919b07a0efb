package org.skep.compose.schema;

import java.util.LinkedHashMap;
import java.util.Map;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Tag;

/** Merges two mappings key by key. */
final class MappingMerger {

    /** Merges the values of a key that is in both mappings. */
    interface ValueMerger {
        YamlNode merge(String key, YamlNode before, YamlNode after);
    }

    private MappingMerger() {}

    /** If either node is not a mapping, returns the override. The parser reports a wrong type later. */
    static YamlNode merge(YamlNode base, YamlNode override, ValueMerger merger) {
        if (!(base instanceof Mapping before) || !(override instanceof Mapping after)) {
            return override;
        }
        Map<String, Field> merged = new LinkedHashMap<>(before.fields());
        after.fields()
                .forEach((key, field) -> merged.merge(
                        key,
                        field,
                        (baseField, overrideField) -> new Field(
                                overrideField.keyPosition(),
                                merger.merge(key, baseField.value(), overrideField.value()))));
        return new Mapping(override.position(), Tag.NONE, merged);
    }
}
