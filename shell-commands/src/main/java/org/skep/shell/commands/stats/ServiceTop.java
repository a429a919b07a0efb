package org.skep.shell.commands.stats;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.monitor.History;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Service;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code service top}: shows the resource usage of a service's current tasks. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service top")
@Needs(Permission.READ)
@StackScoped
@Command(
        name = "top",
        description = {"Display live resource usage of a service's tasks", "Tasks are sorted by CPU usage."})
public final class ServiceTop implements ShellCommand {

    @Parameters(paramLabel = "SERVICE", description = "Service name or ID", completionCandidates = ServiceNames.class)
    private String service;

    @Option(names = "--no-stream", description = "Print one result instead of streaming")
    private boolean noStream;

    @Option(names = "--history", description = "Draw the service's recorded usage and traffic")
    private boolean showHistory;

    @Recorded
    @Option(
            names = "--range",
            paramLabel = "DURATION",
            description = "Time that --history covers, up to 24h (default 1h)")
    private String range = "";

    /** Empty while the history bundle is stopped. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    private final List<History> histories = new CopyOnWriteArrayList<>();

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;
    private final TaskStatsView.SampleDelay delay;

    @Activate
    public ServiceTop(@Reference Control control) {
        this(control, TaskStatsView.SampleDelay.ONE_SECOND);
    }

    ServiceTop(Control control, TaskStatsView.SampleDelay delay) {
        this.control = control;
        this.delay = delay;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Service found = control.services().get(service);
        if (showHistory || !range.isEmpty()) {
            Duration length = History.parseRange(range.isEmpty() ? "1h" : range);
            History history = History.require(histories.stream().findAny().orElse(null));
            return HistoryTable.of(history, found.getSpec().getAnnotations().getName(), length, options);
        }
        String id = found.getId();
        return new TaskStatsView(control, () -> control.tasks().ofService(id), options, delay).show(noStream);
    }
}
