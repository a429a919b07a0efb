package org.skep.compose.mapping;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.KeyValueParser;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.NamedMapParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.IPAMOptions;

/** The keys of the top-level {@code networks}, {@code volumes}, {@code secrets} and {@code configs}. */
public final class TopLevelResourceKeys {

    /**
     * Parses {@code external}, which is a boolean or the legacy syntax {@code external: {name: NAME}}. For an external
     * resource, the result is the legacy name or an empty string. For {@code false}, there is no result.
     */
    private static final ValueParser<String> EXTERNAL = (node, where) -> {
        if (node instanceof Mapping mapping) {
            return Optional.ofNullable(mapping.fields().get("name"))
                    .flatMap(field -> ScalarParser.STRING.read(field.value(), where))
                    .or(() -> Optional.of(""));
        }
        return ScalarParser.BOOLEAN.read(node, where).filter(enabled -> enabled).map(enabled -> "");
    };

    private static final List<SchemaKey<ResourceDraft>> COMMON = List.of(
            SchemaKey.of(
                    "external",
                    EXTERNAL,
                    TopLevelResourceKeys::setExternal,
                    "The resource already exists. The project does not create, change or remove it."),
            SchemaKey.of(
                    "name",
                    ScalarParser.STRING,
                    (resource, name) -> resource.annotations().setName(name),
                    "Name in the swarm. Default: `PROJECT_KEY`."),
            SchemaKey.of(
                    "labels",
                    KeyValueParser.LABELS,
                    (resource, labels) -> resource.annotations().putAllLabels(labels),
                    "Labels."));

    private static final List<SchemaKey<ResourceDraft>> DRIVER = List.of(
            SchemaKey.of(
                    "driver",
                    ScalarParser.STRING,
                    (resource, name) -> resource.driver().setName(name),
                    "Driver name."),
            new SchemaKey<>(
                    "driver_opts", KeyValueParser.LABELS, TopLevelResourceKeys::setDriverOptions, "Driver options."));

    private static final List<SchemaKey<ResourceDraft>> CONTENT = List.of(
            SchemaKey.withPath("file", ScalarParser.STRING, ResourceDraft::file, "File that holds the content."),
            SchemaKey.of("content", ScalarParser.STRING, ResourceDraft::content, "Inline content."),
            SchemaKey.withPath(
                    "environment",
                    ScalarParser.STRING,
                    ResourceDraft::variable,
                    "Environment variable that holds the content."),
            SchemaKey.withPath(
                    "template_driver",
                    ScalarParser.STRING,
                    ResourceDraft::templating,
                    "`golang`: the content is a template that is expanded for each task."));

    private static final ValueParser<List<IPAMConfig>> SUBNETS = new ListParser<>(
            new MappingParser<>(
                    KeyTable.<IPAMConfig.Builder>of(
                            SchemaKey.of(
                                    "subnet",
                                    ScalarParser.STRING,
                                    TopLevelResourceKeys::setSubnet,
                                    "Subnet in CIDR notation, such as `10.5.0.0/24`."),
                            SchemaKey.of(
                                    "ip_range",
                                    ScalarParser.STRING,
                                    (config, range) -> config.setRange(range),
                                    "Range within the subnet from which task addresses are allocated."),
                            SchemaKey.of(
                                    "gateway",
                                    ScalarParser.STRING,
                                    (config, address) -> config.setGateway(address),
                                    "Gateway address."),
                            SchemaKey.of(
                                    "aux_addresses",
                                    KeyValueParser.LABELS,
                                    (config, addresses) -> config.putAllReserved(addresses),
                                    "Reserved addresses.")),
                    IPAMConfig::newBuilder,
                    (config, where) -> Optional.of(config.build())),
            ListParser.byKey("subnet"));

    private static final KeyTable<IPAMOptions.Builder> IPAM = KeyTable.<IPAMOptions.Builder>of(
            SchemaKey.of(
                    "driver",
                    ScalarParser.STRING,
                    (ipam, name) -> ipam.getDriverBuilder().setName(name),
                    "`default`."),
            SchemaKey.of("config", SUBNETS, (ipam, subnets) -> ipam.addAllConfigs(subnets), "Subnets."),
            SchemaKey.unsupported("options", "the swarm allocates the addresses"));

    private static final List<SchemaKey<ResourceDraft>> NETWORK = List.of(
            SchemaKey.of(
                    "attachable",
                    ScalarParser.BOOLEAN,
                    (resource, enabled) -> resource.network().setAttachable(enabled),
                    "Allow standalone containers to attach."),
            SchemaKey.of(
                    "internal",
                    ScalarParser.BOOLEAN,
                    (resource, enabled) -> resource.network().setInternal(enabled),
                    "Block external connectivity."),
            SchemaKey.of(
                    "enable_ipv6",
                    ScalarParser.BOOLEAN,
                    (resource, enabled) -> resource.network().setIpv6Enabled(enabled),
                    "Enable IPv6."),
            SchemaKey.ignored("enable_ipv4", "Ignored. IPv4 is always enabled."),
            SchemaKey.of(
                    "ipam",
                    IPAM,
                    (resource, applier) -> applier.accept(resource.network().getIpamBuilder()),
                    ""));

    static final ValueParser<Map<String, ResourceDraft>> NETWORKS = parser(List.of(COMMON, DRIVER, NETWORK));
    static final ValueParser<Map<String, ResourceDraft>> VOLUMES = parser(List.of(
            COMMON,
            DRIVER,
            List.of(
                    SchemaKey.of(
                            "x-skep",
                            VolumeExtensionKeys.KEYS,
                            (resource, applier) -> applier.accept(resource.volume()),
                            ""),
                    SchemaKey.rejected("x-cluster-spec", "cluster volumes are not supported; remove this key"))));
    static final ValueParser<Map<String, ResourceDraft>> SECRETS = parser(List.of(COMMON, CONTENT, DRIVER));
    static final ValueParser<Map<String, ResourceDraft>> CONFIGS = parser(List.of(COMMON, CONTENT));

    private TopLevelResourceKeys() {}

    /**
     * Returns whether a volume's {@code device} is a directory to bind.
     *
     * @param options the comma-separated mount options of the volume
     */
    public static boolean isBind(String options) {
        return Stream.of(options.split(",")).anyMatch(option -> option.equals("bind") || option.equals("rbind"));
    }

    private static ValueParser<Map<String, ResourceDraft>> parser(List<List<SchemaKey<ResourceDraft>>> parts) {
        return new NamedMapParser<>(
                new MappingParser<>(KeyTable.of(parts), ResourceDraft::new, ResourceDraft::withPath));
    }

    private static void setExternal(ResourceDraft resource, String name) {
        resource.external(true);
        resource.annotations().setName(name);
    }

    /**
     * Keeps the position of {@code device}, because the device path is relative to the Compose file that sets the
     * option.
     */
    private static void setDriverOptions(ResourceDraft resource, YamlNode options, ValuePath where) {
        Optional<ValuePath> device = options instanceof Mapping mapping
                ? Optional.ofNullable(mapping.fields().get("device")).map(field -> where.element(field.value()))
                : Optional.empty();
        KeyValueParser.LABELS.read(options, where).ifPresent(values -> resource.options(values, device));
    }

    private static void setSubnet(IPAMConfig.Builder config, String subnet) {
        config.setSubnet(subnet)
                .setFamily(subnet.contains(":") ? IPAMConfig.AddressFamily.IPV6 : IPAMConfig.AddressFamily.IPV4);
    }
}
