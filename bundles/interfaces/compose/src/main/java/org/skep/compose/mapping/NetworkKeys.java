package org.skep.compose.mapping;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.KeyValueParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.NamedMapParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.protocol.NetworkAttachmentConfig;

/** The service keys for ports, networks and DNS. */
final class NetworkKeys {

    /** @param where the position of the network's name in the Compose file */
    record Attachment(NetworkAttachmentConfig config, boolean hasNameAlias, ValuePath where) {}

    private static final class AttachmentDraft {
        private final NetworkAttachmentConfig.Builder config = NetworkAttachmentConfig.newBuilder();
        private boolean hasNameAlias = true;
    }

    private static final String ASSIGNED_BY_SWARM = "the swarm assigns task addresses";

    private static final KeyTable<AttachmentDraft> ATTACHMENT = KeyTable.<AttachmentDraft>of(
            SchemaKey.of(
                    "aliases",
                    StringListParser.INSTANCE,
                    (network, names) -> network.config.addAllAliases(names),
                    "Additional DNS names on this network."),
            SchemaKey.of(
                    "use_service_name_alias",
                    ScalarParser.BOOLEAN,
                    (network, enabled) -> network.hasNameAlias = enabled,
                    "If `false`, the service's name in the file does not resolve on this network. The full name, such as `shop_web`, still does."),
            SchemaKey.of(
                    "ipv4_address",
                    ScalarParser.STRING,
                    (network, address) -> network.config.addAddresses(address),
                    "Static IPv4 address, for a service with one task."),
            SchemaKey.of(
                    "ipv6_address",
                    ScalarParser.STRING,
                    (network, address) -> network.config.addAddresses(address),
                    "Static IPv6 address, for a service with one task."),
            SchemaKey.of(
                    "driver_opts",
                    KeyValueParser.LABELS,
                    (network, options) -> network.config.putAllDriverAttachmentOpts(options),
                    "Options for the network driver."),
            SchemaKey.unsupported("mac_address", ASSIGNED_BY_SWARM),
            SchemaKey.unsupported("link_local_ips", ASSIGNED_BY_SWARM),
            SchemaKey.unsupported("interface_name", ASSIGNED_BY_SWARM),
            SchemaKey.unsupported("priority", ASSIGNED_BY_SWARM),
            SchemaKey.unsupported("gw_priority", ASSIGNED_BY_SWARM));

    private static final ValueParser<Map<String, Attachment>> NETWORKS = new NamedMapParser<>(new MappingParser<>(
            ATTACHMENT,
            AttachmentDraft::new,
            (network, where) -> Optional.of(new Attachment(network.config.build(), network.hasNameAlias, where))));

    static final List<SchemaKey<ComposeServiceDraft>> ALL = List.of(
            SchemaKey.of(
                    "ports",
                    PortKeys.PARSER,
                    (service, ports) -> ports.forEach(service::publish),
                    "Published ports, such as `8080:80`, a range, or `53:53/udp`. With a host address, as in `127.0.0.1:8080:80`, the port is"
                            + " published only on that address, on the hosts that run tasks."),
            SchemaKey.ignored("expose", "Ignored. Services on the same network can reach all of each other's ports."),
            SchemaKey.of(
                    "networks",
                    NETWORKS,
                    ComposeServiceDraft::networks,
                    "Top-level networks to attach to. Default: `default`."),
            SchemaKey.withPath(
                    "network_mode",
                    ScalarParser.STRING,
                    NetworkKeys::setNetworkMode,
                    "`host`, `none` or `bridge`: use that network of the task's host. `service:NAME` and `container:NAME` are"
                            + " rejected by both `stack deploy` and `compose`."),
            SchemaKey.of(
                    "links",
                    StringListParser.INSTANCE,
                    ComposeServiceDraft::links,
                    "`SERVICE:ALIAS` makes `ALIAS` a DNS name of `SERVICE`, and starts `SERVICE` before this service."),
            SchemaKey.of(
                    "extra_hosts",
                    ExtraHostsParser.INSTANCE,
                    (service, hosts) -> service.container().addAllHosts(hosts),
                    "`/etc/hosts` entries as `NAME:ADDRESS`. The address `host-gateway` means the host."),
            SchemaKey.of(
                    "dns",
                    StringListParser.INSTANCE,
                    (service, servers) ->
                            service.container().getDnsConfigBuilder().addAllNameservers(servers),
                    "DNS servers."),
            SchemaKey.of(
                    "dns_search",
                    StringListParser.INSTANCE,
                    (service, domains) -> domains.forEach(domain ->
                            service.container().getDnsConfigBuilder().addSearch(domain.isEmpty() ? "." : domain)),
                    "DNS search domains; `.` for none."),
            SchemaKey.of(
                    "dns_opt",
                    StringListParser.INSTANCE,
                    (service, options) ->
                            service.container().getDnsConfigBuilder().addAllOptions(options),
                    "DNS resolver options."),
            SchemaKey.unsupported("external_links", "attach both services to the same network instead"),
            SchemaKey.unsupported("domainname", "set `hostname` to the fully qualified name instead"),
            SchemaKey.unsupported("mac_address", ASSIGNED_BY_SWARM));

    private NetworkKeys() {}

    private static void setNetworkMode(ComposeServiceDraft service, String mode, ValuePath where) {
        switch (mode) {
            case "host", "none", "bridge" -> service.setPredefinedNetwork(mode);
            case "default" -> {}
            default ->
                where.error(
                        mode.startsWith("service:") || mode.startsWith("container:")
                                ? "a swarm task cannot share the network namespace of another container: attach both services to the same"
                                        + " network, and connect by service name"
                                : ProblemCollector.quote(mode) + " is not one of host, none, bridge");
        }
    }
}
