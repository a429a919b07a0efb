package org.skep.control.server.exec;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.control.TaskAccess;
import org.skep.control.access.Permission;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.LocalEvents;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.NodeFanOut;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.control.server.network.NetworkConnectivityCheck;
import org.skep.control.server.service.TaskOperations;
import org.skep.control.server.service.TaskOrder;
import org.skep.control.support.DynamicReference;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.NetworkPathList;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecPlace;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.Problem;
import org.skep.protocol.reach.ProcessList;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.reach.Usage;
import org.skep.protocol.reach.UsageList;
import org.skep.protocol.reach.UsageQuestion;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.store.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves exec, stats, top and network checks by sending requests to nodes through this manager's broker. */
@Component(service = {TaskAccessOperations.class, ControlMethods.class})
public final class TaskAccessOperations implements ControlMethods {

    /** Usage is polled repeatedly, so slow nodes are omitted instead of delaying the result. */
    private static final Duration USAGE_TIMEOUT = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(TaskAccessOperations.class);

    private final ManagerStore store;
    private final DynamicReference<LocalEvents> events = new DynamicReference<>(() -> {});
    private final Duration usageTimeout;

    @Activate
    public TaskAccessOperations(@Reference ManagerStore store) {
        this(store, USAGE_TIMEOUT);
    }

    public TaskAccessOperations(ManagerStore store, Duration usageTimeout) {
        this.store = store;
        this.usageTimeout = usageTimeout;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    public void bindEvents(LocalEvents service) {
        events.bind(service);
    }

    void unbindEvents(LocalEvents service) {
        events.unbind(service);
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(
                ControlGrpc.getGetUsageMethod(),
                call -> UsageList.newBuilder()
                        .addAllTasks(usage(call.getTaskIdsList()))
                        .build());
        api.addUnary(ControlGrpc.getGetProcessesMethod(), call -> processes(call.getTaskId(), call.getOptions()));
        api.addList(
                ControlGrpc.getCheckNetworkMethod(),
                call -> new NetworkConnectivityCheck(store.view(), store.broker()).run(call.getReference()),
                part -> NetworkPathList.newBuilder().addAllPaths(part).build());
    }

    private ProcessList processes(String task, String options) {
        View view = store.view();
        if (!options.isEmpty()) {
            // Options require the exec permission, because ps runs as root and can print the environment of a process.
            CallAuthorization.current()
                    .ifPresent(call -> call.check(view).require(Permission.EXEC, () -> "passing options to ps"));
        }
        return new TaskProcessQuery(findRunningTask(view, task)).run(view, store.broker(), options);
    }

    public int exec(ExecStart start, Requester by, TaskAccess.Console console) throws InterruptedException {
        View view = store.view();
        Task task = start.getAttach()
                ? TaskOperations.find(view, start.getTaskId())
                : findRunningTask(view, start.getTaskId());
        CallAuthorization.current()
                .ifPresent(call ->
                        new HostAccessPolicy(store.localView(), call.scope(view)).checkTask(call.check(view), task));
        ExecStart command = start.toBuilder().setTaskId(task.getId()).build();
        Inbox<FromNode> responses = new Inbox<>();
        MessageSink<ToNode> nodeRequests = store.broker()
                .ask(
                        task.getNodeId(),
                        ReachRequest.newBuilder().setExec(command).build(),
                        responses);
        ExecEvents execEvents = new ExecEvents(task, command, by);
        events.get().ifPresent(log -> log.publish(execEvents::started));
        OptionalInt status = OptionalInt.empty();
        try {
            console.begin(
                    execLocation(view, task),
                    input ->
                            nodeRequests.take(ToNode.newBuilder().setExec(input).build()));
            status = OptionalInt.of(relayOutput(responses, console));
            return status.getAsInt();
        } finally {
            nodeRequests.end();
            responses.close();
            OptionalInt finalStatus = status;
            events.get().ifPresent(log -> log.publish(now -> execEvents.ended(now, finalStatus)));
        }
    }

    private static int relayOutput(Inbox<FromNode> responses, TaskAccess.Console console) throws InterruptedException {
        for (Optional<FromNode> next = responses.next(); next.isPresent(); next = responses.next()) {
            ExecOutput output = next.get().getExec();
            switch (output.getWhatCase()) {
                case OUT, ERR -> console.output(output);
                case EXIT_CODE -> {
                    return output.getExitCode();
                }
                case PROBLEM -> throw failure(output.getProblem());
                case WHAT_NOT_SET -> {
                    // Ignore message types from a newer version.
                }
            }
        }
        throw SkepException.state("EXEC_FAILED", "the node did not report the command's exit status", "");
    }

    private static SkepException failure(Problem problem) {
        return SkepException.state(problem.getCode(), problem.getMessage(), "");
    }

    /** If {@code SERVICE.SLOT} matches several tasks, selects the running task, even if a newer task is starting. */
    private static Task findRunningTask(View view, String reference) {
        Task found = TaskOperations.find(view, reference);
        Task task = view.tasks().ofService(found.getServiceId()).stream()
                .filter(other -> TaskNames.of(other).equals(reference) && isRunning(other))
                .min(TaskOrder.NEWEST_FIRST)
                .orElse(found);
        // Also accept a starting task, because its container may already run without being healthy. The task's node
        // makes the final check.
        if (!isRunning(task) && task.getStatus().getState() != TaskState.STARTING) {
            String state = task.getStatus().getState().name().toLowerCase(Locale.ROOT);
            throw SkepException.state(
                    "TASK_NOT_RUNNING",
                    "task " + reference + " is not running: its state is " + state,
                    "\"service ps\" lists the running tasks");
        }
        return task;
    }

    private static boolean isRunning(Task task) {
        return task.getStatus().getState() == TaskState.RUNNING;
    }

    private static ExecPlace execLocation(View view, Task task) {
        return ExecPlace.newBuilder()
                .setTaskId(task.getId())
                .setTaskName(TaskNames.of(task))
                .setNodeId(task.getNodeId())
                .setHostname(view.nodes().get(task.getNodeId()).map(Names::of).orElse(""))
                .build();
    }

    List<Usage> usage(List<String> taskIds) {
        View view = store.view();
        Map<String, UsageQuestion.Builder> requests = new LinkedHashMap<>();
        for (String id : taskIds) {
            view.tasks()
                    .get(id)
                    .filter(TaskAccessOperations::isRunning)
                    .ifPresent(task -> requests.computeIfAbsent(task.getNodeId(), node -> UsageQuestion.newBuilder())
                            .addTaskIds(id));
        }
        List<Node> nodes = requests.keySet().stream()
                .flatMap(id -> view.nodes().get(id).stream())
                .toList();
        Map<String, List<Usage>> responses = new NodeFanOut<List<Usage>>(
                        store.broker(),
                        (Node node) -> ReachRequest.newBuilder()
                                .setUsage(requests.get(node.getId()))
                                .build(),
                        (node, response) -> response.getUsage().getTasksList(),
                        problem -> {
                            LOG.debug("A node did not report the resource usage of its tasks: {}", problem);
                            return List.of();
                        })
                .sendAtOnce(nodes, usageTimeout);
        return nodes.stream()
                .flatMap(node -> responses.get(node.getId()).stream())
                .toList();
    }
}
