package org.skep.shell.commands.swarm;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.DetachOption;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.TimeoutOption;
import org.skep.command.support.value.NumberParser;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.control.Move;
import org.skep.protocol.control.MoveList;
import org.skep.protocol.control.RebalanceRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code swarm rebalance}: moves tasks from nodes with many tasks to nodes with few. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm rebalance")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "rebalance",
        description = {
            "Rebalance tasks across nodes",
            "Tasks move from nodes with many tasks to nodes with few. Each replacement starts before"
                    + " the old task stops."
        })
public final class SwarmRebalance implements ShellCommand {

    @Option(names = "--dry-run", description = "Show the moves without making them")
    private boolean dryRun;

    @Recorded
    @Option(
            names = "--max-parallel",
            paramLabel = "N",
            description = "Maximum number of tasks to move at a time (default 1)",
            converter = ParallelismConverter.class)
    private int maxParallel = 1;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;

    static final class ParallelismConverter implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return NumberParser.parallelism(text);
        }
    }

    @Activate
    public SwarmRebalance(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Map<String, String> taskNamesById =
                control.tasks().list().stream().collect(Collectors.toMap(Task::getId, TaskNames::of));
        List<Move> moves = control.leader()
                .list(
                        leader -> leader.rebalance(RebalanceRequest.newBuilder()
                                .setDryRun(dryRun)
                                .setMaxParallel(maxParallel)
                                .build()),
                        MoveList::getMovesList);
        Map<String, String> hostnamesByNodeId = control.nodes().list().stream()
                .collect(Collectors.toMap(
                        Node::getId, node -> node.getDescription().getHostname()));
        Function<Move, String> taskNameOf = move -> taskNamesById.getOrDefault(move.getTask(), move.getTask());
        if (!dryRun && !detach.isSet() && !moves.isEmpty()) {
            timeout.await(
                    "the tasks to move",
                    "service ls",
                    () -> new RebalanceProgress(control, session, moves, taskNameOf).await());
        }
        return Outcome.table(
                List.of(
                        Column.of("TASK", "Task", taskNameOf::apply),
                        Column.of(
                                "FROM",
                                "From",
                                move -> hostnamesByNodeId.getOrDefault(move.getFromNode(), move.getFromNode())),
                        Column.of(
                                "TO", "To", move -> hostnamesByNodeId.getOrDefault(move.getToNode(), move.getToNode())),
                        Column.hidden("TASK ID", "TaskID", Move::getTask)),
                moves,
                options);
    }
}
