package org.skep.compose.mapping;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.value.PortMapping;

/** The keys of an entry in a service's {@code ports}. */
final class PortKeys {

    private static final Set<String> WILDCARD_ADDRESSES = Set.of("", "0.0.0.0", "::");

    private static final class Draft {
        private String address = "";
        private String published = "";
        private String target = "";
        private String protocol = "tcp";
        private PublishMode mode = PublishMode.INGRESS;
        private String name = "";
    }

    private static final KeyTable<Draft> KEYS = KeyTable.<Draft>of(
            SchemaKey.of("target", ScalarParser.STRING, (port, number) -> port.target = number, "Container port."),
            SchemaKey.of(
                    "published",
                    ScalarParser.STRING,
                    (port, number) -> port.published = number.equals("0") ? "" : number,
                    "Published port. If it is not set, the swarm assigns one."),
            SchemaKey.of(
                    "protocol",
                    ScalarParser.STRING,
                    (port, protocol) -> port.protocol = protocol,
                    "`tcp`, `udp` or `sctp`."),
            SchemaKey.of(
                    "mode",
                    ScalarParser.oneOf(PublishMode.class),
                    (port, mode) -> port.mode = mode,
                    "`ingress`: every node routes to all tasks (routing mesh). `host`: each node routes to its own tasks."),
            SchemaKey.of(
                    "host_ip",
                    ScalarParser.STRING,
                    (port, address) -> port.address = address,
                    "Host address to publish the port on, such as `127.0.0.1`. A specific address implies `mode: host`, so the port is open only on hosts that run a task of the service."),
            SchemaKey.of("name", ScalarParser.STRING, (port, name) -> port.name = name, "Descriptive name."),
            SchemaKey.ignored("app_protocol", "Ignored. It is informational."));

    static final ValueParser<List<List<PortConfig>>> PARSER = new ListParser<>(
            new MappingParser<>(KEYS, Draft::new, PortKeys::toPortConfigs, PortKeys::expandShortSyntax),
            PortKeys::identity);

    private PortKeys() {}

    private static YamlNode expandShortSyntax(YamlNode node) {
        Scalar shortSyntax = (Scalar) node;
        int slash = shortSyntax.text().indexOf('/');
        String withoutProtocol =
                slash < 0 ? shortSyntax.text() : shortSyntax.text().substring(0, slash);
        int colonBeforeTarget = withoutProtocol.lastIndexOf(':');
        int colonBeforePublished = withoutProtocol.lastIndexOf(':', colonBeforeTarget - 1);
        return MappingParser.mapping(
                shortSyntax,
                "host_ip",
                colonBeforePublished < 0
                        ? null
                        : withoutProtocol.substring(0, colonBeforePublished).replaceFirst("^\\[(.*)]$", "$1"),
                "published",
                colonBeforeTarget < 0 ? null : withoutProtocol.substring(colonBeforePublished + 1, colonBeforeTarget),
                "target",
                withoutProtocol.substring(colonBeforeTarget + 1),
                "protocol",
                slash < 0 ? null : shortSyntax.text().substring(slash + 1));
    }

    /** Identifies an entry by its address, ports and protocol, for merging lists. */
    private static Object identity(YamlNode port) {
        if (!(port instanceof Mapping mapping)) {
            return port.position();
        }
        List<String> identity = new ArrayList<>();
        for (String key : List.of("host_ip", "published", "target", "protocol")) {
            Field field = mapping.fields().get(key);
            String defaultValue = key.equals("protocol") ? "tcp" : "";
            identity.add(field != null && field.value() instanceof Scalar value ? value.text() : defaultValue);
        }
        return identity;
    }

    private static Optional<List<PortConfig>> toPortConfigs(Draft draft, ValuePath where) {
        boolean wildcard = WILDCARD_ADDRESSES.contains(draft.address);
        return Optional.of(expandPorts(draft).stream()
                .map(port -> port.toBuilder()
                        .setPublishMode(wildcard ? draft.mode : PublishMode.HOST)
                        .setHostIp(wildcard ? "" : draft.address)
                        .setName(draft.name)
                        .build())
                .toList());
    }

    /**
     * Expands an entry into single ports. With a published range and a single target port, every port in the range is
     * mapped to that target port.
     */
    private static List<PortConfig> expandPorts(Draft draft) {
        String protocol = "/" + draft.protocol;
        if (draft.published.contains("-") && !draft.target.contains("-")) {
            PortConfig target = PortMapping.parse(draft.target + protocol).get(0);
            // The published range is parsed separately, so the parser returns the range's numbers as target ports.
            return PortMapping.parse(draft.published).stream()
                    .map(published -> target.toBuilder()
                            .setPublishedPort(published.getTargetPort())
                            .build())
                    .toList();
        }
        String published = draft.published.isEmpty() ? "" : draft.published + ":";
        return PortMapping.parse(published + draft.target + protocol);
    }
}
