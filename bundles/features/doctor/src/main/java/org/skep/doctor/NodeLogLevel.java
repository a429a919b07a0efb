package org.skep.doctor;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.node.NodeConfig.LogLevel;
import org.skep.command.support.completion.NodeNames;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code node log-level}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node log-level")
@Needs(Permission.MANAGE_NODES)
@Command(name = "log-level", description = "Set the log level of a node's daemon until its next start")
public final class NodeLogLevel implements ShellCommand {

    @Parameters(
            index = "0",
            paramLabel = "NODE",
            description = "Node host name or ID, or 'self'",
            completionCandidates = NodeNames.class)
    private String node;

    @Parameters(index = "1", paramLabel = "LEVEL", description = "Log level: error, warn, info, debug or trace")
    private LogLevel level;

    private final Hosts hosts;
    private final LogLevelHandler handler;

    @Activate
    public NodeLogLevel(@Reference Hosts hosts, @Reference LogLevelHandler handler) {
        this.hosts = hosts;
        this.handler = handler;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        hosts.call(hosts.find(node), handler, new LogLevelHandler.Change(level));
        return Outcome.text(node);
    }
}
