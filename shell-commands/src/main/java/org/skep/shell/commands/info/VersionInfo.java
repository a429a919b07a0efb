package org.skep.shell.commands.info;

import java.util.LinkedHashMap;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.node.NodeConfig;
import org.skep.command.support.FormatOption;
import org.skep.command.support.KeyValueLayout;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code version}. The shell runs in the daemon, so the client and server versions are the same. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"version", "compose version"})
@Needs(Permission.READ)
@StackScoped
@Command(name = "version", description = "Show version information")
public final class VersionInfo implements ShellCommand {

    @Mixin
    private FormatOption format = new FormatOption();

    private final SwarmLifecycle swarm;
    private final NodeConfig config;

    @Activate
    public VersionInfo(@Reference SwarmLifecycle swarm, @Reference NodeConfig config) {
        this.swarm = swarm;
        this.config = config;
    }

    @Override
    public Outcome run(Session session) {
        SwarmLifecycle.Status status = swarm.status();
        // bin/skepd sets the property from lib/commit.
        String commit = System.getProperty("skep.commit", "unknown");
        String java = Runtime.version().toString();
        String platform = HostPlatform.os() + "/" + System.getProperty("os.arch", "");
        if (format.isSet()) {
            Map<String, Object> server = new LinkedHashMap<>();
            server.put("Version", config.version());
            server.put("GitCommit", commit);
            server.put("JavaVersion", java);
            server.put("Os", HostPlatform.os());
            server.put("Arch", System.getProperty("os.arch", ""));
            server.put("Runtime", status.runtime());
            server.put("RuntimeVersion", status.runtimeVersion());
            Map<String, Object> tree = new LinkedHashMap<>();
            tree.put("Client", Map.of("Version", config.version()));
            tree.put("Server", server);
            return format.print(tree);
        }
        return new KeyValueLayout()
                .group("Client", layout -> layout.field("Version", config.version()))
                .group(
                        "Server",
                        layout -> layout.field("Version", config.version())
                                .field("Git commit", commit)
                                .field("Java version", java)
                                .field("OS/Arch", platform)
                                .field("Runtime", status.runtime().isEmpty() ? "none" : status.runtime())
                                .optionalField("Runtime version", status.runtimeVersion()))
                .outcome();
    }
}
