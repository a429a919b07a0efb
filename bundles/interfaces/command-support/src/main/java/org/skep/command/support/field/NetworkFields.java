package org.skep.command.support.field;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.command.support.KeyValueLayout;
import org.skep.command.support.value.HostEntry;
import org.skep.command.support.value.NetworkOption;
import org.skep.command.support.value.PortParser;
import org.skep.command.support.value.ValueErrors;
import org.skep.docker.json.ContainerFields;
import org.skep.docker.json.Field;
import org.skep.docker.json.SpecFields;
import org.skep.docker.json.TaskFields;
import org.skep.docker.json.Tree;
import org.skep.protocol.EndpointSpec.ResolutionMode;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PortConfig;

/** The service settings for published ports, networks and DNS. */
final class NetworkFields {

    private static final FlagType<PortConfig> PORT =
            FlagType.<PortConfig>unparsed().withFormatter(PortParser::print);
    private static final FlagType<List<PortConfig>> PORTS = FlagType.of("PORT", PortParser::parse);
    private static final FlagType<NetworkAttachmentConfig> NETWORK =
            FlagType.of("NETWORK", NetworkOption::parse).withCandidates(FlagCandidates::networks);
    private static final FlagType<ResolutionMode> ENDPOINT_MODE = FlagType.of("MODE", NetworkFields::endpointMode)
            .withCandidates(candidates -> List.of("dnsrr", "vip"))
            .withFormatter(Tree::word);

    static final List<ServiceSetting<?>> ALL = List.of(
            ServiceSetting.of(SpecFields.PORTS, PORT.list())
                    .lines("Ports", (layout, ports) -> ports.forEach(port -> print(port, layout)))
                    .flags(
                            "--publish -p",
                            "Published ports, such as 8080:80, or mode=host,published=8080,target=80",
                            PORTS,
                            (ports, added) -> CollectionEdits.with(ports, flatten(added)),
                            PORTS,
                            (ports, removed) -> withoutPorts(ports, flatten(removed))),
            ServiceSetting.of(TaskFields.NETWORKS, NETWORK.list(NetworkAttachmentConfig::getTarget))
                    .flags(ServiceFlag.addAndRemove(
                            "--network",
                            "Network attachments",
                            NETWORK,
                            NetworkFields::addNetworks,
                            FlagType.text("NETWORK").withCandidates(FlagCandidates::networks),
                            NetworkFields::removeNetworks)),
            ServiceSetting.of(SpecFields.ENDPOINT_MODE, ENDPOINT_MODE)
                    .label("Endpoint Mode")
                    .flag(
                            "--endpoint-mode",
                            "Endpoint mode: vip (one virtual IP) or dnsrr (DNS round robin over the tasks)"),
            ServiceSetting.of(ContainerFields.HOSTS, FlagType.TEXT.list())
                    .label("Hosts", hosts -> String.join(", ", hosts))
                    .flags(
                            "--host",
                            "Custom host-to-IP mappings",
                            FlagType.of("NAME:ADDRESS", HostEntry::parse),
                            (hosts, added) -> CollectionEdits.with(
                                    hosts,
                                    added.stream().map(HostEntry::toHostsLine).toList()),
                            FlagType.of("NAME[:ADDRESS]", HostEntry::parseWithOptionalAddress),
                            HostEntry::without),
            dns(ContainerFields.NAMESERVERS, "DNS", "--dns", "DNS servers", "ADDRESS"),
            dns(ContainerFields.DNS_OPTIONS, "DNS options", "--dns-option", "DNS options, such as ndots:2", "OPTION"),
            dns(ContainerFields.DNS_SEARCH, "DNS search", "--dns-search", "DNS search domains", "DOMAIN"));

    private NetworkFields() {}

    private static ServiceSetting<?> dns(
            Field<List<String>> field, String label, String flag, String description, String valueLabel) {
        FlagType<String> type = FlagType.text(valueLabel);
        return ServiceSetting.of(field, type.list())
                .label(label)
                .flags(flag, description, type, CollectionEdits::with, type, CollectionEdits::without);
    }

    private static ResolutionMode endpointMode(String text) {
        return switch (text) {
            case "dnsrr" -> ResolutionMode.DNSRR;
            case "vip" -> ResolutionMode.VIP;
            default -> throw ValueErrors.invalid(text, "an endpoint mode", "use vip or dnsrr");
        };
    }

    private static void addNetworks(ServiceDraft draft, List<NetworkAttachmentConfig> networks) {
        for (NetworkAttachmentConfig network : networks) {
            String id = draft.context().networkId(network.getTarget());
            if (draft.task()
                    .getNetworksList()
                    .contains(network.toBuilder().setTarget(id).build())) {
                continue;
            }
            if (draft.task().getNetworksList().stream()
                    .anyMatch(attachment -> attachment.getTarget().equals(id))) {
                throw SkepException.user(
                        "ALREADY_ATTACHED",
                        "service is already attached to network " + network.getTarget(),
                        "to change the attachment, add --network-rm to the same command");
            }
            draft.task().addNetworks(network.toBuilder().setTarget(id));
        }
    }

    private static void removeNetworks(ServiceDraft draft, List<String> references) {
        List<String> ids = references.stream().map(draft.context()::networkId).toList();
        TaskFields.NETWORKS
                .set()
                .accept(
                        draft.spec(),
                        CollectionEdits.without(
                                draft.task().getNetworksList(), NetworkAttachmentConfig::getTarget, ids));
    }

    private static List<Integer> key(PortConfig port, int published) {
        return List.of(port.getTargetPort(), port.getProtocolValue(), published);
    }

    /** Removes ports that match on target port and protocol, and also on published port if one is specified. */
    private static List<PortConfig> withoutPorts(List<PortConfig> ports, List<PortConfig> removed) {
        Set<List<Integer>> keys =
                removed.stream().map(port -> key(port, port.getPublishedPort())).collect(Collectors.toSet());
        return ports.stream()
                .filter(port -> !keys.contains(key(port, 0)) && !keys.contains(key(port, port.getPublishedPort())))
                .toList();
    }

    private static void print(PortConfig port, KeyValueLayout layout) {
        layout.line("PublishedPort = " + port.getPublishedPort())
                .line(" Protocol = " + PortParser.print(port.getProtocol()))
                .line(" TargetPort = " + port.getTargetPort())
                .line(" PublishMode = " + Tree.word(port.getPublishMode()));
        if (!port.getHostIp().isEmpty()) {
            layout.line(" HostIP = " + port.getHostIp());
        }
    }

    private static <T> List<T> flatten(List<List<T>> lists) {
        return lists.stream().flatMap(List::stream).toList();
    }
}
