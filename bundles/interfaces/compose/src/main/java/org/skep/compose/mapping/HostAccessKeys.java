package org.skep.compose.mapping;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.HostAccess.Device;
import org.skep.protocol.HostAccess.Namespace;
import org.skep.protocol.value.Devices;

/** The service keys that give containers access to the host: privileged mode, devices and namespaces. */
final class HostAccessKeys {

    private static final String HOST = "host";

    /** Namespace modes that are equivalent to the default, and therefore cause no warning. */
    private static final Set<String> DEFAULT_MODES = Set.of("", "private", "shareable");

    private static final ValueParser<List<Device>> DEVICES = new ListParser<>(
            new MappingParser<>(
                    KeyTable.<Device.Builder>of(
                            SchemaKey.of(
                                    "source",
                                    ScalarParser.STRING,
                                    (device, path) -> device.setSource(path),
                                    "Device path on the host."),
                            SchemaKey.of(
                                    "target",
                                    ScalarParser.STRING,
                                    (device, path) -> device.setTarget(path),
                                    "Device path in the container."),
                            SchemaKey.of(
                                    "permissions",
                                    ScalarParser.STRING,
                                    (device, permissions) -> device.setPermissions(permissions),
                                    "Any of `r` (read), `w` (write) and `m` (mknod). Default: `rwm`.")),
                    Device::newBuilder,
                    (device, where) -> Optional.of(withDefaults(device)),
                    HostAccessKeys::expandShortSyntax),
            ListParser.byKey("target", "source"));

    static final List<SchemaKey<ComposeServiceDraft>> ALL = List.of(
            SchemaKey.of(
                    "privileged",
                    ScalarParser.BOOLEAN,
                    (service, enabled) -> {
                        if (enabled) {
                            service.container().getHostBuilder().setPrivileged(true);
                        }
                    },
                    "Give containers all devices and capabilities of the host. Requires the admin role, like every key that"
                            + " gives access to the host."),
            SchemaKey.of(
                    "devices",
                    DEVICES,
                    (service, devices) -> {
                        if (!devices.isEmpty()) {
                            service.container().getHostBuilder().addAllDevices(devices);
                        }
                    },
                    "Host devices to add, such as `/dev/ttyUSB0` or `/dev/sda:/dev/xvda:r`. Requires the admin role."),
            SchemaKey.of(
                    "device_cgroup_rules",
                    StringListParser.INSTANCE,
                    (service, rules) -> {
                        if (!rules.isEmpty()) {
                            service.container().getHostBuilder().addAllDeviceRules(rules);
                        }
                    },
                    "Device cgroup rules, such as `c 189:* rmw`, for devices that appear later. Requires the admin role."),
            namespace("pid", Namespace.PID, "`host`: share the host's PID namespace. Requires the admin role."),
            namespace("ipc", Namespace.IPC, "`host`: share the host's IPC namespace. Requires the admin role."),
            namespace(
                    "uts",
                    Namespace.UTS,
                    "`host`: share the host's UTS namespace (host name). Requires the admin role."),
            namespace(
                    "userns_mode", Namespace.USER, "`host`: share the host's user namespace. Requires the admin role."),
            namespace(
                    "cgroup", Namespace.CGROUP, "`host`: share the host's cgroup namespace. Requires the admin role."),
            namespace("cgroupns_mode", Namespace.CGROUP, "Same as `cgroup`."));

    private HostAccessKeys() {}

    private static SchemaKey<ComposeServiceDraft> namespace(String name, Namespace namespace, String description) {
        return SchemaKey.withPath(
                name,
                ScalarParser.STRING,
                (service, mode, where) -> setNamespaceMode(service, namespace, mode, where),
                description);
    }

    private static void setNamespaceMode(
            ComposeServiceDraft service, Namespace namespace, String mode, ValuePath where) {
        if (mode.equals(HOST)) {
            service.container().getHostBuilder().addNamespaces(namespace);
        } else if (!DEFAULT_MODES.contains(mode)) {
            where.warn(ProblemCollector.quote(mode)
                    + " has no effect in a swarm: tasks can share this namespace only with the host");
        }
    }

    private static YamlNode expandShortSyntax(YamlNode node) {
        Scalar shortSyntax = (Scalar) node;
        String[] parts = shortSyntax.text().split(":", 3);
        return MappingParser.mapping(
                shortSyntax,
                "source",
                parts[0],
                "target",
                parts.length > 1 ? parts[1] : null,
                "permissions",
                parts.length > 2 ? parts[2] : null);
    }

    private static Device withDefaults(Device.Builder device) {
        String target = device.getTarget().isEmpty() ? device.getSource() : device.getTarget();
        String permissions = device.getPermissions().isEmpty() ? "" : ":" + device.getPermissions();
        return Devices.parse(device.getSource() + ":" + target + permissions);
    }
}
