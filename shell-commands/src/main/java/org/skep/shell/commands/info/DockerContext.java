package org.skep.shell.commands.info;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.access.users.FileUsers;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;

/** {@code context}: prints the command that creates a Docker context for the endpoint and user of this session. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("context")
@Needs(Permission.READ)
@StackScoped
@Command(name = "context", description = "Print the command that adds this node as a Docker CLI context")
public final class DockerContext implements ShellCommand {

    private final NodeConfig config;

    @Activate
    public DockerContext(@Reference NodeConfig config) {
        this.config = config;
    }

    @Override
    public Outcome run(Session session) {
        String host = session.user().equals(FileUsers.LOCAL)
                ? "unix://" + config.stateDir().resolve("docker.sock")
                : "ssh://" + session.user() + "@" + sshHost() + ":" + sshPort();
        return Outcome.text("docker context create skep --docker host=" + host);
    }

    private String sshHost() {
        InetSocketAddress address = config.sshAddress();
        boolean isWildcard =
                address.getAddress() != null && address.getAddress().isAnyLocalAddress();
        String host = isWildcard ? config.hostname() : address.getHostString();
        return host.contains(":") ? "[" + host + "]" : host;
    }

    /** Reads the bound port from the address file, because the configured port may be 0. */
    private String sshPort() {
        Path file = config.stateDir().resolve("ssh").resolve("address");
        try {
            String address = Files.readString(file).strip();
            return address.substring(address.lastIndexOf(':') + 1);
        } catch (IOException e) {
            throw SkepException.resource("ADDRESS_UNREADABLE", "cannot read " + file + ": " + IoReasons.of(e), "", e);
        }
    }
}
