package org.skep.runtime.docker.container;

import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.DeviceRequest;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Isolation;
import com.github.dockerjava.api.model.Ports;
import com.github.dockerjava.api.model.Ulimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.HostAccess;
import org.skep.api.runtime.HostAccess.Namespace;
import org.skep.api.runtime.KernelSettings;
import org.skep.api.runtime.NameResolution;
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
    public HostConfig build() {
        ContainerConfig container = task.container();
        List<MountMapper> mounts = Stream.concat(
                        container.mounts().stream().map(this.mounts),
                        container.files().stream().map(TaskFile::mount))
                .map(MountMapper::new)
                .toList();
        HostConfig config = new FullHostConfig(container)
                .withBinds(mounts.stream()
                        .flatMap(mount -> mount.legacyBind().stream())
                        .toList())
                .withTmpFs(mounts.stream()
                        .filter(mount -> mount.legacyTmpfs().isPresent())
                        .collect(Collectors.toMap(mount -> mount.mount().target(), mount -> mount.legacyTmpfs()
                                .orElseThrow())))
                .withMounts(mounts.stream()
                        .filter(mount -> mount.legacyBind().isEmpty()
                                && mount.legacyTmpfs().isEmpty())
                        .map(MountMapper::build)
                        .toList())
                .withReadonlyRootfs(container.readOnly())
                .withCapAdd(capabilities(container.capabilityAdd()))
                .withCapDrop(capabilities(container.capabilityDrop()))
                .withGroupAdd(container.groups());
        container.init().ifPresent(config::withInit);
        addLimits(config);
        addKernelSettings(config);
        addHostAccess(config);
        addNameResolution(config);
        if (!task.networks().isEmpty()) {
            config.withNetworkMode(task.networks().get(0).runtimeName());
        }
        if (!task.ports().isEmpty()) {
            Ports bindings = new Ports();
            task.ports()
                    .forEach(port ->
                            bindings.bind(ContainerCreateRequest.exposed(port), ContainerCreateRequest.binding(port)));
            config.withPortBindings(bindings);
        }
        return config;
    }

    private void addLimits(HostConfig config) {
        ResourceLimits limits = task.limits();
        // Reservations are not passed to the engine, because they apply only to scheduling. The engine's
        // MemoryReservation is a soft limit, which has a different meaning.
        if (limits.limitNanoCpus() > 0) {
            config.withNanoCPUs(limits.limitNanoCpus());
        }
        if (limits.limitMemoryBytes() > 0) {
            config.withMemory(limits.limitMemoryBytes());
        }
        // The engine's MemorySwap is the total of memory and swap, or -1 for unlimited swap.
        limits.swapBytes().ifPresent(swap -> config.withMemorySwap(swap < 0 ? -1 : limits.limitMemoryBytes() + swap));
        limits.swappiness().ifPresent(config::withMemorySwappiness);
    }

    private void addKernelSettings(HostConfig config) {
        KernelSettings kernel = task.container().kernel();
        if (!kernel.sysctls().isEmpty()) {
            config.withSysctls(kernel.sysctls());
        }
        if (!kernel.ulimits().isEmpty()) {
            config.withUlimits(kernel.ulimits().stream()
                    .map(limit -> new Ulimit(limit.name(), limit.soft(), limit.hard()))
                    .toList());
        }
        if (kernel.pidsLimit() > 0) {
            config.withPidsLimit(kernel.pidsLimit());
        }
        if (kernel.oomScoreAdj() != 0) {
            config.withOomScoreAdj(kernel.oomScoreAdj());
        }
        if (!kernel.securityOptions().isEmpty()) {
            config.withSecurityOpts(kernel.securityOptions());
        }
        if (!kernel.isolation().isEmpty()) {
            config.withIsolation(Isolation.valueOf(kernel.isolation().toUpperCase(Locale.ROOT)));
        }
    }

    private void addHostAccess(HostConfig config) {
        HostAccess access = task.container().host();
        config.withPrivileged(access.privileged());
        if (!access.devices().isEmpty()) {
            config.withDevices(access.devices().stream()
                    .map(device -> new Device(device.permissions(), device.target(), device.source()))
                    .toList());
        }
        if (!access.deviceRules().isEmpty()) {
            config.withDeviceCgroupRules(access.deviceRules());
        }
        if (!access.requests().isEmpty()) {
            config.withDeviceRequests(access.requests().stream()
                    .map(HostConfigMapper::toDeviceRequest)
                    .toList());
        }
    }

    private static DeviceRequest toDeviceRequest(HostAccess.DeviceRequest request) {
        return new DeviceRequest()
                .withDriver(request.driver())
                .withCount(request.count())
                .withDeviceIds(request.ids())
                .withCapabilities(List.of(request.capabilities()))
                .withOptions(request.options());
    }

    private void addNameResolution(HostConfig config) {
        NameResolution names = task.container().names();
        if (!names.hosts().isEmpty()) {
            config.withExtraHosts(names.hosts().toArray(String[]::new));
        }
        if (!names.servers().isEmpty()) {
            config.withDns(names.servers());
        }
        if (!names.searchDomains().isEmpty()) {
            config.withDnsSearch(names.searchDomains());
        }
        if (!names.options().isEmpty()) {
            config.withDnsOptions(names.options());
        }
    }

    private static Capability[] capabilities(List<String> names) {
        List<Capability> capabilities = new ArrayList<>();
        for (String name : names) {
            String bare = name.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "");
            try {
                capabilities.add(Capability.valueOf(bare));
            } catch (IllegalArgumentException e) {
                throw SkepException.user(
                        "CAPABILITY_UNKNOWN",
                        "\"" + name + "\" is not a Linux capability",
                        "for instance NET_ADMIN, or ALL");
            }
        }
        return capabilities.toArray(Capability[]::new);
    }

    /** Adds the namespaces that the client library does not support. */
    private static final class FullHostConfig extends HostConfig {

        private final transient Map<String, Object> extraFields;

        FullHostConfig(ContainerConfig container) {
            extraFields = new HashMap<>();
            container
                    .host()
                    .namespaces()
                    .forEach(namespace -> extraFields.put(NAMESPACE_FIELDS.get(namespace), "host"));
        }

        @Override
        public Map<String, Object> getRawValues() {
            return extraFields;
        }
    }
}
