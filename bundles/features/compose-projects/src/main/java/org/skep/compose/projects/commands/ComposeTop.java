package org.skep.compose.projects.commands;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.NodeContainers;
import org.skep.compose.projects.LocalContainers;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Task;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code compose top}: lists the processes in a project's containers. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose top")
@Needs(Permission.READ)
@Command(name = "top", description = "Display the running processes")
public final class ComposeTop extends ServicesCommand {

    @Mixin
    private ListOptions options = new ListOptions();

    private record Row(String service, long slot, List<String> values) {}

    private final List<NodeContainers> containerEngines;

    @Activate
    public ComposeTop(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        super(control);
        this.containerEngines = containerEngines;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ProjectServices projectServices = projectServices(session);
        LocalContainers containers = new LocalContainers(projectServices, containerEngines);
        List<Row> rows = new ArrayList<>();
        List<String> titles = List.of();
        for (Task task : containers.runningTasks(projectServices.find(services))) {
            NodeContainers.Processes processes = containers.engine().processes(LocalContainers.containerId(task));
            titles = processes.titles();
            processes.rows().forEach(values -> rows.add(new Row(projectServices.name(task), task.getSlot(), values)));
        }
        List<Column<Row>> columns = new ArrayList<>(
                List.of(Column.of("SERVICE", "Service", Row::service), Column.of("#", "Number", Row::slot)));
        for (int i = 0; i < titles.size(); i++) {
            int column = i;
            columns.add(
                    Column.of(titles.get(i), titles.get(i), row -> row.values().get(column)));
        }
        return Outcome.table(columns, rows, options);
    }
}
