package org.skep.compose.key;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.compose.form.Form;
import org.skep.compose.form.Key;
import org.skep.compose.form.Keys;
import org.skep.compose.form.ListOf;
import org.skep.compose.form.Section;
import org.skep.compose.form.Texts;
import org.skep.compose.form.Value;
import org.skep.compose.form.Where;
import org.skep.compose.tree.Node;
import org.skep.compose.tree.Node.Scalar;
import org.skep.compose.tree.Problems;
import org.skep.protocol.HostAccess.Device;
import org.skep.protocol.HostAccess.Namespace;
import org.skep.protocol.value.Devices;

/** What containers may use of their host. */
final class HostKeys {

    private static final String HOST = "host";

    /** What every container has by itself. */
    private static final Set<String> OWN = Set.of("", "private", "shareable");

    private static final Form<List<Device>> DEVICES = new ListOf<>(
            new Section<>(
                    Keys.<Device.Builder>of(
                            Key.of("source", Value.TEXT, (device, path) -> device.setSource(path), "On the host."),
                            Key.of("target", Value.TEXT, (device, path) -> device.setTarget(path), "In the container."),
                            Key.of(
                                    "permissions",
                                    Value.TEXT,
                                    (device, rights) -> device.setPermissions(rights),
                                    "Some of `rwm`: to read, write and make it; all by default.")),
                    Device::newBuilder,
                    (device, where) -> Optional.of(complete(device)),
                    HostKeys::longForm),
            ListOf.byKey("target", "source"));

    static final List<Key<ServiceDraft>> ALL = List.of(
            Key.of(
                    "privileged",
                    Value.SWITCH,
                    (service, on) -> {
                        if (on) {
                            service.container().getHostBuilder().setPrivileged(true);
                        }
                    },
                    "All devices and capabilities of the host. For admins only, as the other keys that give a host away."),
            Key.of(
                    "devices",
                    DEVICES,
                    (service, devices) -> {
                        if (!devices.isEmpty()) {
                            service.container().getHostBuilder().addAllDevices(devices);
                        }
                    },
                    "Devices of the task's host, such as `/dev/ttyUSB0`, `/dev/sda:/dev/xvda:r`. For admins."),
            Key.of(
                    "device_cgroup_rules",
                    Texts.LIST,
                    (service, rules) -> {
                        if (!rules.isEmpty()) {
                            service.container().getHostBuilder().addAllDeviceRules(rules);
                        }
                    },
                    "Devices that may come later, such as `c 189:* rmw`. For admins."),
            namespace("pid", Namespace.PID, "`host`: it sees the host's processes. For admins."),
            namespace("ipc", Namespace.IPC, "`host`: the host's shared memory. For admins."),
            namespace("uts", Namespace.UTS, "`host`: the host's name. For admins."),
            namespace("userns_mode", Namespace.USER, "`host`: its users are the host's. For admins."),
            namespace("cgroup", Namespace.CGROUP, "`host`: it sees the host's control groups. For admins."),
            namespace("cgroupns_mode", Namespace.CGROUP, "As `cgroup`."));

    private HostKeys() {}

    private static Key<ServiceDraft> namespace(String name, Namespace namespace, String meaning) {
        return Key.checked(name, Value.TEXT, (service, mode, where) -> share(service, namespace, mode, where), meaning);
    }

    private static void share(ServiceDraft service, Namespace namespace, String mode, Where where) {
        if (mode.equals(HOST)) {
            service.container().getHostBuilder().addNamespaces(namespace);
        } else if (!OWN.contains(mode)) {
            where.warn(Problems.shown(mode)
                    + " has no effect in a swarm: tasks share this with their host or with nobody");
        }
    }

    private static Node longForm(Node node) {
        Scalar written = (Scalar) node;
        String[] parts = written.text().split(":", 3);
        return Section.mapping(
                written,
                "source",
                parts[0],
                "target",
                parts.length > 1 ? parts[1] : null,
                "permissions",
                parts.length > 2 ? parts[2] : null);
    }

    private static Device complete(Device.Builder device) {
        String target = device.getTarget().isEmpty() ? device.getSource() : device.getTarget();
        String permissions = device.getPermissions().isEmpty() ? "" : ":" + device.getPermissions();
        return Devices.parse(device.getSource() + ":" + target + permissions);
    }
}
