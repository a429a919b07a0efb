package org.skep.shell.commands.info;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.network.HostNetworking;
import org.skep.api.node.NodeConfig;
import org.skep.command.support.FormatOption;
import org.skep.command.support.KeyValueLayout;
import org.skep.command.support.feature.EngineWarning;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.feature.Features;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code info}: shows this node and its swarm membership. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("info")
@Needs(Permission.READ)
@Command(name = "info", description = "Display system-wide information")
public final class SystemInfo implements ShellCommand {

    @Mixin
    private FormatOption format = new FormatOption();

    private final Control control;
    private final SwarmLifecycle swarm;
    private final NodeConfig config;
    private final Features features;
    private final List<HostNetworking> networking;

    @Activate
    public SystemInfo(
            @Reference Control control,
            @Reference SwarmLifecycle swarm,
            @Reference NodeConfig config,
            @Reference Features features,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<HostNetworking> networking) {
        this.control = control;
        this.swarm = swarm;
        this.config = config;
        this.features = features;
        this.networking = networking;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmSection section = SwarmSection.of(swarm.status(), control);
        List<String> warnings = warnings(section.status());
        if (format.isSet()) {
            return format.print(tree(section, warnings));
        }
        SwarmLifecycle.Status status = section.status();
        return KeyValueLayout.unaligned()
                .group(
                        "Server",
                        server -> server.field("Name", status.hostname())
                                .field("Server Version", config.version())
                                .field("Runtime", runtime(status))
                                .field("Runtime Setting", runtimeSetting())
                                .field("Operating System", HostPlatform.os())
                                .field("Architecture", HostPlatform.architecture())
                                .field("CPUs", Runtime.getRuntime().availableProcessors())
                                .field("State Dir", config.stateDir())
                                .field("Swarm", section.state())
                                .indented(section::print)
                                .group(
                                        "Labels",
                                        list -> new TreeMap<>(config.labels())
                                                .forEach((key, value) -> list.line(key + "=" + value)))
                                .group("Warnings", list -> warnings.forEach(list::line)))
                .outcome();
    }

    /** Returns warnings about missing host networking features, and about the engine. */
    private List<String> warnings(SwarmLifecycle.Status status) throws InterruptedException {
        List<String> warnings = new ArrayList<>();
        networking.forEach(host -> warnings.addAll(host.warnings()));
        Optional<EngineWarning> engine = features.find(EngineWarning.class);
        if (status.runtime().equals("docker") && engine.isPresent()) {
            engine.get().check().ifPresent(warnings::add);
        }
        return warnings;
    }

    private static String runtime(SwarmLifecycle.Status status) {
        return status.runtime().isEmpty() ? "none" : (status.runtime() + " " + status.runtimeVersion()).strip();
    }

    private String runtimeSetting() {
        return switch (config.runtime()) {
            case AUTO ->
                "auto (the detected runtime is kept; to change it, start skepd with --runtime docker or process)";
            case DOCKER -> "docker";
            case PROCESS -> "process";
        };
    }

    private Map<String, Object> tree(SwarmSection section, List<String> warnings) {
        SwarmLifecycle.Status status = section.status();
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("ID", status.nodeId());
        tree.put("Name", status.hostname());
        tree.put("ServerVersion", config.version());
        tree.put("DefaultRuntime", status.runtime());
        tree.put("OSType", HostPlatform.os());
        tree.put("Architecture", HostPlatform.architecture());
        tree.put("NCPU", Runtime.getRuntime().availableProcessors());
        tree.put("DockerRootDir", config.stateDir().toString());
        tree.put("Swarm", section.tree());
        tree.put("Labels", new TreeMap<>(config.labels()));
        tree.put(
                "Warnings",
                Stream.concat(Stream.of(status.warning()), warnings.stream())
                        .filter(warning -> !warning.isEmpty())
                        .toList());
        return tree;
    }
}
