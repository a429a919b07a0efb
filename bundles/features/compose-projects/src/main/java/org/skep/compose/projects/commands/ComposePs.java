package org.skep.compose.projects.commands;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.runtime.NodeContainers;
import org.skep.command.support.listing.FilterKeys;
import org.skep.command.support.listing.FilterOption;
import org.skep.command.support.listing.PortList;
import org.skep.command.support.listing.TableText;
import org.skep.compose.projects.ContainerStates;
import org.skep.compose.projects.LocalContainers;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.status.TaskStatuses;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Task;
import org.skep.protocol.value.HumanDurations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code compose ps}: lists the containers of a project. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose ps")
@Needs(Permission.READ)
@Command(name = "ps", description = "List the containers of a project")
public final class ComposePs extends ServicesCommand implements Validatable {

    private static final int COMMAND_WIDTH = 20;

    @Mixin
    private ListOptions options = new ListOptions();

    @Option(
            names = {"-a", "--all"},
            description = "Also show stopped containers")
    private boolean all;

    @Option(names = "--services", description = "Print only the service names")
    private boolean onlyServices;

    @Recorded
    @Option(
            names = "--status",
            paramLabel = "STATUS",
            description = "Filter by status, such as running, exited or paused")
    private List<String> statuses = List.of();

    @Recorded
    @Option(names = "--filter", paramLabel = "KEY=VALUE", description = "Filter by a condition; the only key is status")
    private List<String> filters = List.of();

    private final List<NodeContainers> containerEngines;
    private final InstantSource clock;
    private CommandSpec command;

    @Activate
    public ComposePs(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        this(control, containerEngines, InstantSource.system());
    }

    ComposePs(Control control, List<NodeContainers> containerEngines, InstantSource clock) {
        super(control);
        this.containerEngines = containerEngines;
        this.clock = clock;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
    }

    @Override
    public void validate() {
        statusFilter(task -> "");
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ContainerStates states = ContainerStates.of(containerEngines, clock.instant());
        Predicate<Task> filter = statusFilter(states::state);
        ProjectServices projectServices = projectServices(session);
        List<Task> tasks = new ArrayList<>();
        // Only the newest task of each slot is listed. "stack ps" shows the task history.
        projectServices
                .find(services)
                .forEach(service -> projectServices.newestTasks(service).stream()
                        .filter(filter)
                        .forEach(tasks::add));
        if (options.quiet()) {
            // Unlike in other list commands, --quiet overrides --format.
            return new Outcome.Text(
                    tasks.stream().map(LocalContainers::containerId).toList());
        }
        if (onlyServices) {
            return new Outcome.Text(
                    tasks.stream().map(projectServices::name).distinct().toList());
        }
        boolean noTrunc = options.noTrunc();
        List<Column<Task>> columns = List.of(
                Column.hidden(
                        "CONTAINER ID",
                        "ID",
                        task -> TableText.shortId(
                                task.getStatus().getContainer().getContainerId(), noTrunc)),
                Column.of("NAME", "Name", projectServices::containerName),
                Column.of(
                        "IMAGE",
                        "Image",
                        task -> TableText.shortImage(
                                task.getSpec().getContainer().getImage(), noTrunc)),
                Column.of("COMMAND", "Command", task -> command(task.getSpec().getContainer(), noTrunc)),
                Column.of("SERVICE", "Service", projectServices::name),
                Column.of(
                        "CREATED",
                        "RunningFor",
                        task -> HumanDurations.ago(task.getMeta().getCreatedAt(), states.now())),
                Column.of("STATUS", "Status", states::status),
                Column.hidden("STATE", "State", states::state),
                Column.hidden("HEALTH", "Health", states::health),
                Column.of(
                        "PORTS",
                        "Ports",
                        task -> PortList.print(task.getStatus().getPortStatus().getPortsList())));
        return Outcome.table(columns, tasks, options);
    }

    /** A status filter implies {@code --all}. */
    private Predicate<Task> statusFilter(Function<Task, String> state) {
        List<String> allFilters = new ArrayList<>(filters);
        statuses.forEach(status -> allFilters.add("status=" + status));
        if (allFilters.isEmpty()) {
            return task -> all || TaskStatuses.isLive(task);
        }
        return new FilterOption(allFilters, command)
                .toPredicate(new FilterKeys<Task>()
                        .oneOf(
                                "status",
                                ContainerStates.ALL,
                                (task, status) -> state.apply(task).equals(status)));
    }

    private static String command(ContainerSpec container, boolean noTrunc) {
        List<String> words = new ArrayList<>(container.getCommandList());
        words.addAll(container.getArgsList());
        String line = String.join(" ", words);
        return line.isEmpty() ? "" : "\"" + (noTrunc ? line : TableText.truncate(line, COMMAND_WIDTH)) + "\"";
    }
}
