package org.skep.stacks;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.skep.api.network.PredefinedNetworks;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.FileTarget;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.IPAMOptions;
import org.skep.protocol.ImageName;
import org.skep.protocol.Mount;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.store.View;

/**
 * Compares objects that came from Docker swarm mode with their Compose file. Docker's client converts a file to a
 * specification that differs from Skep's in the order of lists, in defaults and in empty messages.
 */
public final class MigratedSpecs {
    /** The lists whose order depends on the program that converted the Compose file. */
    private static final Set<String> UNORDERED = Set.of(
            "env",
            "mounts",
            "secrets",
            "configs",
            "hosts",
            "ulimits",
            "capability_add",
            "capability_drop",
            "networks",
            "aliases",
            "constraints",
            "ports");

    private MigratedSpecs() {}

    /** Returns the requested specification, with each part that is equivalent to the current part left as it is. */
    public static ServiceSpec keepEquivalentParts(ServiceSpec current, ServiceSpec requested, View view) {
        ServiceSpec.Builder merged = requested.toBuilder();
        if (canonicalTask(current, view).equals(canonicalTask(requested, view))) {
            merged.setTask(current.getTask());
        }
        if (canonical(current.getEndpoint())
                .equals(canonical(withAssignedPorts(requested.getEndpoint(), current.getEndpoint())))) {
            keep(merged, current, ServiceSpec.ENDPOINT_FIELD_NUMBER);
        }
        ServiceSpec fullCurrent = ServiceDefaults.fill(current);
        ServiceSpec fullRequested = ServiceDefaults.fill(requested);
        if (canonicalUpdate(fullCurrent.getUpdate()).equals(canonicalUpdate(fullRequested.getUpdate()))) {
            keep(merged, current, ServiceSpec.UPDATE_FIELD_NUMBER);
        }
        if (canonicalUpdate(fullCurrent.getRollback()).equals(canonicalUpdate(fullRequested.getRollback()))) {
            keep(merged, current, ServiceSpec.ROLLBACK_FIELD_NUMBER);
        }
        return merged.build();
    }

    /**
     * Returns the requested network with the current subnets, unless the request names other subnets or gateways.
     * Docker's API does not distinguish the subnets that swarm mode chose from the subnets in the Compose file.
     */
    static NetworkSpec keepSubnets(NetworkSpec current, NetworkSpec requested) {
        List<IPAMConfig> subnets = current.getIpam().getConfigsList();
        boolean compatible = !subnets.isEmpty()
                && requested.getIpam().getConfigsList().stream()
                        .allMatch(config -> subnets.stream().anyMatch(subnet -> matches(subnet, config)));
        IPAMOptions ipam = current.getIpam();
        return compatible ? requested.toBuilder().setIpam(ipam).build() : requested;
    }

    private static boolean matches(IPAMConfig current, IPAMConfig requested) {
        return current.equals(requested)
                || current.toBuilder().clearGateway().build().equals(requested);
    }

    private static void keep(ServiceSpec.Builder merged, ServiceSpec current, int fieldNumber) {
        FieldDescriptor field = ServiceSpec.getDescriptor().findFieldByNumber(fieldNumber);
        if (current.hasField(field)) {
            merged.setField(field, current.getField(field));
        } else {
            merged.clearField(field);
        }
    }

    /** The migration writes the ports that swarm mode assigned into the specification. */
    private static EndpointSpec withAssignedPorts(EndpointSpec requested, EndpointSpec current) {
        EndpointSpec.Builder result = requested.toBuilder();
        for (PortConfig.Builder port : result.getPortsBuilderList()) {
            if (port.getPublishedPort() == 0 && port.getPublishMode() == PortConfig.PublishMode.INGRESS) {
                PortConfig unassigned = port.build();
                current.getPortsList().stream()
                        .filter(assigned -> !requested.getPortsList().contains(assigned))
                        .filter(assigned -> assigned.toBuilder()
                                .clearPublishedPort()
                                .build()
                                .equals(unassigned))
                        .findFirst()
                        .ifPresent(assigned -> port.setPublishedPort(assigned.getPublishedPort()));
            }
        }
        return result.build();
    }

    private static Message canonicalUpdate(UpdateConfig update) {
        return canonical(
                update.getMonitor().getSerializedSize() == 0
                        ? update.toBuilder()
                                .setMonitor(ServiceDefaults.UPDATE.getMonitor())
                                .build()
                        : update);
    }

    private static Message canonicalTask(ServiceSpec service, View view) {
        TaskSpec.Builder task = ImageName.tagged(ServiceDefaults.fill(service).getTask()).toBuilder();
        if (!task.getRestart().hasDelay()) {
            task.getRestartBuilder().setDelay(ServiceDefaults.RESTART.getDelay());
        }
        // Docker's client adds no alias on a predefined network such as host, where aliases have no effect.
        task.getNetworksBuilderList().stream()
                .filter(attachment -> view.networks()
                        .get(attachment.getTarget())
                        .filter(MigratedSpecs::isPredefined)
                        .isPresent())
                .forEach(NetworkAttachmentConfig.Builder::clearAliases);
        ContainerSpec.Builder container = task.getContainerBuilder();
        if (container.getImage().contains("@")) {
            // The digest determines the platforms.
            task.getPlacementBuilder().clearPlatforms();
        }
        container.getMountsBuilderList().forEach(MigratedSpecs::normalize);
        container.getSecretsBuilderList().forEach(secret -> makeAbsolute(secret.getFileBuilder(), "/run/secrets"));
        container.getConfigsBuilderList().forEach(config -> makeAbsolute(config.getFileBuilder(), "/"));
        List<String> added = capabilities(container.getCapabilityAddList());
        List<String> dropped = capabilities(container.getCapabilityDropList());
        container.clearCapabilityAdd().addAllCapabilityAdd(added);
        container.clearCapabilityDrop().addAllCapabilityDrop(dropped);
        return canonical(task.build());
    }

    private static boolean isPredefined(Network network) {
        return network.getSpec().getAnnotations().containsLabels(PredefinedNetworks.LABEL);
    }

    /** Docker's client copies the volume's labels to the mount, and never lets the engine create a bind source. */
    private static void normalize(Mount.Builder mount) {
        mount.clearConsistency();
        mount.getBindOptionsBuilder().clearCreatemountpoint();
        Mount.VolumeOptions.Builder volume = mount.getVolumeOptionsBuilder().clearLabels();
        if (volume.getDriverConfig().getName().equals("local")) {
            volume.getDriverConfigBuilder().clearName();
        }
    }

    private static void makeAbsolute(FileTarget.Builder file, String directory) {
        file.setName(Path.of(directory).resolve(file.getName()).normalize().toString());
    }

    private static List<String> capabilities(List<String> names) {
        return names.stream()
                .map(name -> name.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", ""))
                .toList();
    }

    /** Removes empty messages, and sorts the lists whose order has no meaning. */
    private static Message canonical(Message message) {
        Message.Builder result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (field.isMapField()) {
                return;
            }
            if (value instanceof List<?> elements) {
                List<Object> canonical = elements.stream()
                        .<Object>map(element -> element instanceof Message nested ? canonical(nested) : element)
                        .toList();
                result.setField(field, UNORDERED.contains(field.getName()) ? sorted(canonical) : canonical);
            } else if (value instanceof Message nested && !isWrapper(nested)) {
                Message canonical = canonical(nested);
                if (canonical.getSerializedSize() == 0) {
                    result.clearField(field);
                } else {
                    result.setField(field, canonical);
                }
            }
        });
        return result.build();
    }

    private static List<Object> sorted(List<Object> elements) {
        return elements.stream()
                .distinct()
                .sorted(Comparator.comparing(Object::toString))
                .toList();
    }

    /** A wrapper such as {@code Int64Value} distinguishes zero from unset. */
    private static boolean isWrapper(Message message) {
        return message.getDescriptorForType().getFile().getName().equals("google/protobuf/wrappers.proto");
    }
}
