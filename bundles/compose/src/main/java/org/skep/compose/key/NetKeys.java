package org.skep.compose.key;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.form.Form;
import org.skep.compose.form.Key;
import org.skep.compose.form.Keys;
import org.skep.compose.form.Named;
import org.skep.compose.form.Pairs;
import org.skep.compose.form.Section;
import org.skep.compose.form.Texts;
import org.skep.compose.form.Value;
import org.skep.compose.form.Where;
import org.skep.compose.tree.Problems;
import org.skep.protocol.NetworkAttachmentConfig;

/** Whom the tasks of a service reach, and who reaches them. */
final class NetKeys {

    /** @param where the network is named */
    record Attachment(NetworkAttachmentConfig config, Where where) {}

    private static final String PLAIN = "tasks get their addresses from the swarm";

    private static final Keys<NetworkAttachmentConfig.Builder> ATTACHMENT = Keys.<NetworkAttachmentConfig.Builder>of(
            Key.of(
                    "aliases",
                    Texts.LIST,
                    (network, names) -> network.addAllAliases(names),
                    "More names on this network."),
            Key.of(
                    "ipv4_address",
                    Value.TEXT,
                    (network, address) -> network.addAddresses(address),
                    "For a service of one task."),
            Key.of(
                    "ipv6_address",
                    Value.TEXT,
                    (network, address) -> network.addAddresses(address),
                    "For a service of one task."),
            Key.of(
                    "driver_opts",
                    Pairs.LABELS,
                    (network, options) -> network.putAllDriverAttachmentOpts(options),
                    "For the network's driver."),
            Key.idle("mac_address", PLAIN),
            Key.idle("link_local_ips", PLAIN),
            Key.idle("interface_name", PLAIN),
            Key.idle("priority", PLAIN),
            Key.idle("gw_priority", PLAIN));

    private static final Form<Map<String, Attachment>> NETWORKS = new Named<>(new Section<>(
            ATTACHMENT,
            NetworkAttachmentConfig::newBuilder,
            (network, where) -> Optional.of(new Attachment(network.build(), where))));

    static final List<Key<ServiceDraft>> ALL = List.of(
            Key.of(
                    "ports",
                    PortKeys.FORM,
                    (service, ports) -> ports.forEach(service::publish),
                    "`8080:80`, also ranges and `/udp`. With an address in front, only there, on the hosts of its tasks."),
            Key.ignored("expose", "Nothing to do: services of a network reach all ports."),
            Key.of(
                    "networks",
                    NETWORKS,
                    ServiceDraft::networks,
                    "Networks of the top of the file; `default` if there are none."),
            Key.checked(
                    "network_mode",
                    Value.TEXT,
                    NetKeys::mode,
                    "`host`, `none` or `bridge`: that network of the task's host. `service:NAME` and `container:NAME` are refused, also by `compose`."),
            Key.of(
                    "links",
                    Texts.LIST,
                    ServiceDraft::links,
                    "`SERVICE:ALIAS` gives the other service one more name. It is started first."),
            Key.of(
                    "extra_hosts",
                    HostEntries.FORM,
                    (service, hosts) -> service.container().addAllHosts(hosts),
                    "`NAME:ADDRESS`; `host-gateway` is the host."),
            Key.of(
                    "dns",
                    Texts.LIST,
                    (service, servers) ->
                            service.container().getDnsConfigBuilder().addAllNameservers(servers),
                    "Name servers."),
            Key.of(
                    "dns_search",
                    Texts.LIST,
                    (service, domains) -> domains.forEach(domain ->
                            service.container().getDnsConfigBuilder().addSearch(domain.isEmpty() ? "." : domain)),
                    "Domains to search; `.` for none."),
            Key.of(
                    "dns_opt",
                    Texts.LIST,
                    (service, options) ->
                            service.container().getDnsConfigBuilder().addAllOptions(options),
                    "Options of the resolver."),
            Key.idle("external_links", "put both services on one network"),
            Key.idle("domainname", "give the full name as `hostname`"),
            Key.idle("mac_address", PLAIN));

    private NetKeys() {}

    private static void mode(ServiceDraft service, String mode, Where where) {
        switch (mode) {
            case "host", "none", "bridge" -> service.attach(mode);
            case "default" -> {}
            default ->
                where.error(
                        mode.startsWith("service:") || mode.startsWith("container:")
                                ? "tasks of a swarm share no network with one container: put both services on one of the"
                                        + " networks, and use the other one's name"
                                : Problems.shown(mode) + " is not one of host, none, bridge");
        }
    }
}
