package org.skep.compose.projects.commands;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.Protocol;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code compose port}: prints the host address on which a container port is published. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose port")
@Needs(Permission.READ)
@Command(name = "port", description = "Print the public port for a port binding")
public final class ComposePort implements ShellCommand {

    @Mixin
    private ComposeProjectOptions project = new ComposeProjectOptions();

    @Option(names = "--protocol", paramLabel = "PROTOCOL", description = "Protocol: tcp, udp or sctp (default: tcp)")
    private Protocol protocol = Protocol.TCP;

    @Recorded
    @Option(
            names = "--index",
            paramLabel = "N",
            description = "Index of the container if the service has several replicas (default 1)")
    private int index = 1;

    @Recorded
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name from the Compose files")
    private String service;

    @Recorded
    @Parameters(index = "1", paramLabel = "PORT", description = "Container port")
    private int port;

    private final Control control;

    @Activate
    public ComposePort(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        ProjectServices projectServices = new ProjectServices(control, project.name(session));
        return projectServices
                .findPublishedPort(service, index, port, protocol)
                .map(published -> Outcome.text(address(published) + ":" + published.getPublishedPort()))
                .orElseThrow(() -> SkepException.state(
                        "NOT_PUBLISHED",
                        "port " + port + " of " + projectServices.project() + "-" + service + "-" + index
                                + " is not published",
                        "\"compose ps\" shows the published ports"));
    }

    private static String address(PortConfig published) {
        return published.getHostIp().isEmpty() ? "0.0.0.0" : published.getHostIp();
    }
}
