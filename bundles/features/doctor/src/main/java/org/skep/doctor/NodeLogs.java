package org.skep.doctor;

import java.time.Duration;
import java.time.Instant;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.completion.NodeNames;
import org.skep.command.support.log.LogQueryOptions;
import org.skep.command.support.value.TimeArgument;
import org.skep.command.support.value.TimeConverter;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code node logs}: prints the log of a node's daemon. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node logs")
@Needs(Permission.MANAGE_NODES)
@Command(name = "logs", description = "Show the log of a node's daemon")
public final class NodeLogs implements ShellCommand {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @Parameters(
            paramLabel = "NODE",
            description = "Node host name or ID, or 'self'",
            completionCandidates = NodeNames.class)
    private String node;

    @Option(
            names = {"-f", "--follow"},
            description = "Follow log output")
    private boolean follow;

    @Recorded
    @Option(
            names = {"-n", "--tail"},
            paramLabel = "N",
            description = "Number of lines to show from the end of the log (default all)",
            converter = LogQueryOptions.TailConverter.class)
    private long tail = -1;

    @Recorded
    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Show logs since a timestamp (2026-01-02T15:04:05Z) or relative (42m for 42 minutes)",
            converter = TimeConverter.class)
    private TimeArgument since;

    private final Hosts hosts;
    private final DaemonLog log;

    @Activate
    public NodeLogs(@Reference Hosts hosts, @Reference DaemonLog log) {
        this.hosts = hosts;
        this.log = log;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Hosts.Host host = hosts.find(node);
        DaemonLog.Request request =
                DaemonLog.Request.first(since == null ? Instant.EPOCH : since.resolve(Instant.now(), session), tail);
        while (true) {
            DaemonLog.Chunk chunk = hosts.call(host, log, request);
            session.out().print(chunk.text());
            // The output fails when a filter such as "head" has finished.
            if (session.out().checkError() || !chunk.more() && !follow) {
                return Outcome.done();
            }
            if (!chunk.more()) {
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
            request = request.after(chunk);
        }
    }
}
