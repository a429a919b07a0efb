package org.skep.api.runtime;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A task's extended access to its host.
 *
 * @param privileged whether the task has all devices and capabilities
 * @param namespaces the namespaces that the task shares with the host
 * @param deviceRules device cgroup rules, such as {@code c 189:* rmw}, which also cover devices that are added later
 * @param requests requests for devices that the runtime selects
 */
public record HostAccess(
        boolean privileged,
        List<Device> devices,
        Set<Namespace> namespaces,
        List<String> deviceRules,
        List<DeviceRequest> requests) {

    public static final HostAccess NONE = new HostAccess(false, List.of(), Set.of());

    public HostAccess {
        devices = List.copyOf(devices);
        namespaces = Set.copyOf(namespaces);
        deviceRules = List.copyOf(deviceRules);
        requests = List.copyOf(requests);
    }

    /** Creates an instance without device rules or device requests. */
    public HostAccess(boolean privileged, List<Device> devices, Set<Namespace> namespaces) {
        this(privileged, devices, namespaces, List.of(), List.of());
    }

    /**
     * A request for host devices of one kind, such as GPUs.
     *
     * @param driver the device driver; empty for any driver with the capabilities
     * @param count the number of devices; -1 for all, and 0 if IDs are given
     * @param capabilities the required capabilities, such as {@code gpu}
     */
    public record DeviceRequest(
            String driver, int count, List<String> ids, List<String> capabilities, Map<String, String> options) {
        public DeviceRequest {
            ids = List.copyOf(ids);
            capabilities = List.copyOf(capabilities);
            options = Map.copyOf(options);
        }
    }

    /**
     * A host device that is mapped into the task.
     *
     * @param permissions any of {@code r} (read), {@code w} (write) and {@code m} (mknod)
     */
    public record Device(String source, String target, String permissions) {}

    public enum Namespace {
        PID,
        IPC,
        UTS,
        USER,
        CGROUP
    }
}
