package org.skep.compose.mapping;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;

/**
 * Parses {@code extra_hosts} into hosts file lines. Accepts {@code NAME:ADDRESS}, {@code NAME=ADDRESS} or a mapping;
 * IPv6 addresses may be in brackets.
 */
record ExtraHostsParser() implements ValueParser<List<String>> {

    static final ExtraHostsParser INSTANCE = new ExtraHostsParser();

    @Override
    public YamlNode canonicalize(YamlNode node) {
        if (!(node instanceof Mapping mapping)) {
            return node;
        }
        List<YamlNode> items = new ArrayList<>();
        mapping.fields().forEach((name, field) -> {
            YamlNode addresses = StringListParser.INSTANCE.canonicalize(field.value());
            if (addresses instanceof Sequence addressList) {
                addressList.items().forEach(address -> items.add(entry(name, address)));
            }
        });
        return new Sequence(mapping.position(), mapping.tag(), items);
    }

    private static YamlNode entry(String name, YamlNode address) {
        if (!(address instanceof Scalar scalar)) {
            return address;
        }
        String template = scalar.template().isEmpty() ? "" : name + "=" + scalar.template();
        return new Scalar(scalar.position(), scalar.tag(), name + "=" + scalar.text(), true, template);
    }

    @Override
    public YamlNode mergeValues(YamlNode base, YamlNode override) {
        return StringListParser.INSTANCE.mergeValues(base, override);
    }

    @Override
    public Optional<List<String>> read(YamlNode node, ValuePath where) {
        return StringListParser.INSTANCE
                .read(node, where)
                .map(entries -> entries.stream()
                        .flatMap(entry -> toHostsLine(entry, where).stream())
                        .toList());
    }

    private static Optional<String> toHostsLine(String entry, ValuePath where) {
        int separatorIndex = entry.indexOf('=') > 0 ? entry.indexOf('=') : entry.indexOf(':');
        if (separatorIndex <= 0 || separatorIndex == entry.length() - 1) {
            where.error(ProblemCollector.quote(entry) + " is not a valid host entry: use NAME:ADDRESS");
            return Optional.empty();
        }
        String address = entry.substring(separatorIndex + 1).strip().replaceFirst("^\\[(.*)]$", "$1");
        return Optional.of(address + " " + entry.substring(0, separatorIndex).strip());
    }
}
