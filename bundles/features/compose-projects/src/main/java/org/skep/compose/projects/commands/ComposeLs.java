package org.skep.compose.projects.commands;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.status.TaskStatuses;
import org.skep.protocol.Task;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code compose ls}: lists the Compose projects of this node. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose ls")
@Needs(Permission.READ)
@Command(name = "ls", description = "List the running projects of this node")
public final class ComposeLs implements ShellCommand {

    @Mixin
    private ListOptions options = new ListOptions();

    @Option(
            names = {"-a", "--all"},
            description = "Also show stopped projects")
    private boolean all;

    private record Row(String name, String status, boolean running) {}

    private final Control control;

    @Activate
    public ComposeLs(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        List<Row> rows = ProjectServices.tasksByProject(control).entrySet().stream()
                .map(project -> row(project.getKey(), project.getValue()))
                .filter(row -> all || row.running())
                .toList();
        return Outcome.table(
                List.of(Column.of("NAME", "Name", Row::name), Column.of("STATUS", "Status", Row::status)),
                rows,
                options);
    }

    /** Builds a project's row, with a status such as {@code exited(1), running(2)}. */
    private static Row row(String name, List<Task> tasks) {
        Map<String, Long> states = tasks.stream()
                .collect(Collectors.groupingBy(
                        task -> TaskStatuses.isLive(task) ? "running" : "exited", TreeMap::new, Collectors.counting()));
        String status = states.entrySet().stream()
                .map(state -> state.getKey() + "(" + state.getValue() + ")")
                .collect(Collectors.joining(", "));
        return new Row(name, status, states.containsKey("running"));
    }
}
