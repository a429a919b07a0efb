package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.model.Capability;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.HostAccess;
import org.skep.api.runtime.HostAccess.Namespace;
import org.skep.api.runtime.KernelSettings;
import org.skep.api.runtime.NameResolution;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.ResourceLimits;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskFile;
import org.skep.api.runtime.TaskMount;

/**
 * Converts a task to the engine's {@code HostConfig}.
 *
 * @param mounts adapts each mount to this host
 */
public record HostConfigMapper(TaskDescription task, UnaryOperator<TaskMount> mounts) {

    /** The {@code HostConfig} field for each namespace. */
    private static final Map<Namespace, String> NAMESPACE_FIELDS = Map.of(
            Namespace.PID, "PidMode",
            Namespace.IPC, "IpcMode",
            Namespace.UTS, "UTSMode",
            Namespace.USER, "UsernsMode",
            Namespace.CGROUP, "CgroupnsMode");

    public HostConfigMapper(TaskDescription task) {
        this(task, UnaryOperator.identity());
    }

    /** @throws SkepException if the engine does not support a setting of the task */
    public ObjectNode build() {
        ContainerConfig container = task.container();
        ObjectNode config = JsonNodeFactory.instance.objectNode().put("ReadonlyRootfs", container.readOnly());
        Stream.concat(
                        container.mounts().stream().map(mounts),
                        container.files().stream().map(TaskFile::mount))
                .forEach(mount -> new MountMapper(mount).addTo(config));
        putList(config, "CapAdd", capabilities(container.capabilityAdd()));
        putList(config, "CapDrop", capabilities(container.capabilityDrop()));
        putList(config, "GroupAdd", container.groups());
        container.init().ifPresent(init -> config.put("Init", init));
        addLimits(config);
        addKernelSettings(config);
        addHostAccess(config);
        addNetworking(config);
        return config;
    }

    private void addLimits(ObjectNode config) {
        ResourceLimits limits = task.limits();
        // Reservations are not passed to the engine, because they apply only to scheduling. The engine's
        // MemoryReservation is a soft limit, which has a different meaning.
        if (limits.limitNanoCpus() > 0) {
            config.put("NanoCpus", limits.limitNanoCpus());
        }
        if (limits.limitMemoryBytes() > 0) {
            config.put("Memory", limits.limitMemoryBytes());
        }
        // The engine's MemorySwap is the total of memory and swap, or -1 for unlimited swap.
        limits.swapBytes()
                .ifPresent(swap -> config.put("MemorySwap", swap < 0 ? -1 : limits.limitMemoryBytes() + swap));
        limits.swappiness().ifPresent(swappiness -> config.put("MemorySwappiness", swappiness));
    }

    private void addKernelSettings(ObjectNode config) {
        KernelSettings kernel = task.container().kernel();
        kernel.sysctls()
                .forEach((name, value) -> config.withObjectProperty("Sysctls").put(name, value));
        for (var limit : kernel.ulimits()) {
            config.withArrayProperty("Ulimits")
                    .addObject()
                    .put("Name", limit.name())
                    .put("Soft", limit.soft())
                    .put("Hard", limit.hard());
        }
        if (kernel.pidsLimit() > 0) {
            config.put("PidsLimit", kernel.pidsLimit());
        }
        config.put("OomScoreAdj", kernel.oomScoreAdj());
        config.put("Isolation", kernel.isolation().toLowerCase(Locale.ROOT));
        putList(config, "SecurityOpt", kernel.securityOptions());
    }

    private void addHostAccess(ObjectNode config) {
        HostAccess access = task.container().host();
        config.put("Privileged", access.privileged());
        access.namespaces().forEach(namespace -> config.put(NAMESPACE_FIELDS.get(namespace), "host"));
        for (var device : access.devices()) {
            config.withArrayProperty("Devices")
                    .addObject()
                    .put("PathOnHost", device.source())
                    .put("PathInContainer", device.target())
                    .put("CgroupPermissions", device.permissions());
        }
        putList(config, "DeviceCgroupRules", access.deviceRules());
        for (HostAccess.DeviceRequest request : access.requests()) {
            config.withArrayProperty("DeviceRequests")
                    .addObject()
                    .put("Driver", request.driver())
                    .put("Count", request.count())
                    .putPOJO("DeviceIDs", request.ids())
                    .putPOJO("Capabilities", List.of(request.capabilities()))
                    .putPOJO("Options", request.options());
        }
    }

    private void addNetworking(ObjectNode config) {
        NameResolution names = task.container().names();
        putList(config, "ExtraHosts", names.hosts());
        putList(config, "Dns", names.servers());
        putList(config, "DnsSearch", names.searchDomains());
        putList(config, "DnsOptions", names.options());
        if (!task.networks().isEmpty()) {
            config.put("NetworkMode", task.networks().get(0).runtimeName());
        }
        for (PublishedPort port : task.ports()) {
            config.withObjectProperty("PortBindings")
                    .withArrayProperty(ContainerCreateRequest.portKey(port))
                    .addObject()
                    .put("HostIp", port.address())
                    .put("HostPort", port.published() == 0 ? "" : Integer.toString(port.published()));
        }
    }

    /** Omits an empty list, so that the default of the engine or the image applies. */
    static void putList(ObjectNode parent, String field, List<String> values) {
        for (String value : values) {
            parent.withArrayProperty(field).add(value);
        }
    }

    private static List<String> capabilities(List<String> names) {
        List<String> capabilities = new ArrayList<>();
        for (String name : names) {
            String bare = name.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "");
            try {
                capabilities.add(Capability.valueOf(bare).name());
            } catch (IllegalArgumentException e) {
                throw SkepException.user(
                        "CAPABILITY_UNKNOWN",
                        "\"" + name + "\" is not a Linux capability",
                        "for instance NET_ADMIN, or ALL");
            }
        }
        return capabilities;
    }
}
