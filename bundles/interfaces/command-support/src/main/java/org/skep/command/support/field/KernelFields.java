package org.skep.command.support.field;

import java.util.EnumSet;
import java.util.List;
import org.skep.command.support.field.ServiceSetting.PrettyLine;
import org.skep.command.support.value.NumberParser;
import org.skep.docker.json.ContainerFields;
import org.skep.docker.json.Tree;
import org.skep.protocol.ContainerSpec.Isolation;
import org.skep.protocol.ContainerSpec.Ulimit;
import org.skep.protocol.HostAccess.Device;
import org.skep.protocol.HostAccess.Namespace;
import org.skep.protocol.value.Capabilities;
import org.skep.protocol.value.Devices;
import org.skep.protocol.value.Ulimits;

/** The service settings for capabilities, kernel parameters, devices and namespaces. */
final class KernelFields {

    private static final FlagType<String> CAPABILITY = FlagType.of("CAPABILITY", Capabilities::parse);
    private static final FlagType<Isolation> ISOLATION =
            FlagType.oneOf("ISOLATION", Isolation.class, EnumSet.of(Isolation.UNRECOGNIZED));
    private static final FlagType<Ulimit> ULIMIT =
            FlagType.of("TYPE=SOFT[:HARD]", Ulimits::parse).withFormatter(Ulimits::print);
    private static final FlagType<Device> DEVICE =
            FlagType.of("SOURCE[:TARGET[:RWM]]", Devices::parse).withFormatter(Devices::print);
    private static final FlagType<Namespace> NAMESPACE =
            FlagType.oneOf("NAMESPACE", Namespace.class, EnumSet.of(Namespace.UNRECOGNIZED));

    static final List<ServiceSetting<?>> ALL = List.of(
            ServiceSetting.of(ContainerFields.READ_ONLY, FlagType.BOOLEAN)
                    .flag("--read-only", "Mount the container's root filesystem as read only"),
            ServiceSetting.of(ContainerFields.CAPABILITY_ADD, CAPABILITY.list())
                    .line(PrettyLine.of("Capabilities", "Add", names -> String.join(", ", names)))
                    .flag(ServiceFlag.repeatable(
                            "--cap-add", "Add Linux capabilities", CAPABILITY, ServiceDraft::addCapabilities)),
            ServiceSetting.of(ContainerFields.CAPABILITY_DROP, CAPABILITY.list())
                    .line(PrettyLine.of("Capabilities", "Drop", names -> String.join(", ", names)))
                    .flag(ServiceFlag.repeatable(
                            "--cap-drop", "Drop Linux capabilities", CAPABILITY, ServiceDraft::dropCapabilities)),
            ServiceSetting.of(ContainerFields.ISOLATION, ISOLATION)
                    .label(
                            "Isolation",
                            isolation -> isolation == Isolation.ISOLATION_DEFAULT
                                    ? ""
                                    : ISOLATION.text().apply(isolation))
                    .flag("--isolation", "Container isolation mode on Windows: default, process or hyperv"),
            ServiceSetting.of(ContainerFields.SYSCTLS, FlagType.LABELS)
                    .lines("SysCtls", (layout, sysctls) -> Tree.sorted(sysctls).forEach(layout::field))
                    .flags(
                            "--sysctl",
                            "Sysctl options, such as net.core.somaxconn=1024",
                            FlagType.LABEL,
                            CollectionEdits::with,
                            FlagType.KEY,
                            CollectionEdits::without),
            ServiceSetting.of(ContainerFields.ULIMITS, ULIMIT.list())
                    .lines(
                            "Ulimits",
                            (layout, ulimits) -> ulimits.forEach(ulimit -> layout.line(Ulimits.print(ulimit))))
                    .flags(
                            "--ulimit",
                            "Ulimit options, such as nofile=1024:2048",
                            ULIMIT,
                            (ulimits, added) -> CollectionEdits.replacing(ulimits, Ulimit::getName, added),
                            FlagType.text("TYPE"),
                            (ulimits, names) -> CollectionEdits.without(ulimits, Ulimit::getName, names)),
            ServiceSetting.of(ContainerFields.OOM_SCORE, FlagType.of("N", NumberParser::oomScore))
                    .flag("--oom-score-adj", "OOM killer score adjustment (-1000 to 1000)"),
            ServiceSetting.of(ContainerFields.PRIVILEGED, FlagType.BOOLEAN)
                    .flag("--privileged", "Give the container all host devices and capabilities (admin only)"),
            ServiceSetting.of(ContainerFields.DEVICES, DEVICE.list())
                    .flags(
                            "--device",
                            "Host devices, such as /dev/ttyUSB0 (admin only)",
                            DEVICE,
                            (devices, added) -> CollectionEdits.replacing(devices, Device::getTarget, added),
                            FlagType.text("TARGET"),
                            (devices, targets) -> CollectionEdits.without(devices, Device::getTarget, targets)),
            ServiceSetting.of(ContainerFields.NAMESPACES, NAMESPACE.list())
                    .flags(
                            "--host-namespace",
                            "Host namespaces to share: pid, ipc, uts, user or cgroup (admin only)",
                            NAMESPACE,
                            CollectionEdits::with,
                            NAMESPACE,
                            CollectionEdits::without));

    private KernelFields() {}
}
