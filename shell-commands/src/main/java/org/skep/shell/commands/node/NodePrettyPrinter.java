package org.skep.shell.commands.node;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.api.command.Outcome;
import org.skep.command.support.KeyValueLayout;
import org.skep.command.support.listing.TableText;
import org.skep.command.support.value.GenericResourceOption;
import org.skep.docker.json.NodeTree;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeTLSInfo;
import org.skep.protocol.PluginDescription;
import org.skep.protocol.Times;
import org.skep.protocol.value.ByteSize;
import org.skep.protocol.value.Cpus;

/** Formats a node for {@code node inspect --pretty}. */
final class NodePrettyPrinter {

    private NodePrettyPrinter() {}

    static Outcome print(Node node) {
        NodeDescription description = node.getDescription();
        return new KeyValueLayout()
                .field("ID", node.getId())
                .optionalField("Name", node.getSpec().getAnnotations().getName())
                .labels("Labels", node.getSpec().getAnnotations().getLabelsMap())
                .field("Hostname", description.getHostname())
                .field("Joined at", Times.instant(node.getMeta().getCreatedAt()))
                .group(
                        "Status",
                        layout -> layout.field(
                                        "State",
                                        TableText.capitalize(
                                                node.getStatus().getState().name()))
                                .optionalField("Message", node.getStatus().getMessage())
                                .optionalField("Problem", description.getProblem())
                                .field(
                                        "Availability",
                                        TableText.capitalize(
                                                node.getSpec().getAvailability().name()))
                                .optionalField("Address", node.getStatus().getAddr()))
                .group("Manager Status", layout -> printManagerStatus(node, layout))
                .group(
                        "Platform",
                        layout -> layout.field(
                                        "Operating System",
                                        description.getPlatform().getOs())
                                .field("Architecture", description.getPlatform().getArchitecture()))
                .group(
                        "Resources",
                        layout -> layout.field(
                                        "CPUs",
                                        Cpus.print(description.getResources().getNanoCpus()))
                                .field(
                                        "Memory",
                                        ByteSize.print(
                                                description.getResources().getMemoryBytes()))
                                .optionalField(
                                        "Generic",
                                        description.getResources().getGenericList().stream()
                                                .map(GenericResourceOption::print)
                                                .collect(Collectors.joining(", "))))
                .group("Plugins", layout -> pluginNamesByType(description).forEach(layout::field))
                .optionalField("Skep Version", description.getSkepVersion())
                .field("Engine Version", description.getEngine().getEngineVersion())
                .labels("Engine Labels", description.getEngine().getLabelsMap())
                .group(
                        "Networking",
                        layout -> layout.optionalField(
                                        "Data Path Address",
                                        description.getNetworking().getDataAddress())
                                .group(
                                        "Warnings",
                                        list -> description
                                                .getNetworking()
                                                .getWarningsList()
                                                .forEach(list::line)))
                .group("TLS Info", layout -> printTls(description, layout))
                .outcome();
    }

    private static void printTls(NodeDescription description, KeyValueLayout layout) {
        if (description.hasTlsInfo()) {
            NodeTLSInfo info = description.getTlsInfo();
            layout.line("TrustRoot:");
            info.getTrustRoot().toStringUtf8().strip().lines().forEach(layout::unindented);
            layout.field("Issuer Subject", NodeTree.base64(info.getCertIssuerSubject()))
                    .field("Issuer Public Key", NodeTree.base64(info.getCertIssuerPublicKey()));
        }
    }

    private static void printManagerStatus(Node node, KeyValueLayout layout) {
        if (node.hasManagerStatus()) {
            ManagerStatus status = node.getManagerStatus();
            layout.optionalField("Address", status.getAddr())
                    .field(
                            "Raft Status",
                            TableText.capitalize(status.getReachability().name()))
                    .field("Leader", status.getLeader() ? "Yes" : "No");
        }
    }

    private static Map<String, String> pluginNamesByType(NodeDescription description) {
        return description.getEngine().getPluginsList().stream()
                .collect(Collectors.groupingBy(
                        PluginDescription::getType,
                        TreeMap::new,
                        Collectors.mapping(PluginDescription::getName, Collectors.joining(", "))));
    }
}
