package org.skep.compose.schema;

import java.util.List;
import java.util.stream.Stream;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Sequence;

/** Merges values that have no schema: mappings are merged key by key at any depth, and lists are appended. */
public final class DeepMergeRule implements MergeRule {

    public static final DeepMergeRule INSTANCE = new DeepMergeRule();

    private DeepMergeRule() {}

    @Override
    public YamlNode mergeValues(YamlNode base, YamlNode override) {
        if (base instanceof Sequence earlier && override instanceof Sequence later) {
            List<YamlNode> items = Stream.concat(earlier.items().stream(), later.items().stream())
                    .toList();
            return new Sequence(override.position(), YamlNode.Tag.NONE, items);
        }
        return MappingMerger.merge(base, override, (key, before, after) -> merge(before, after));
    }
}
