package org.skep.control.server.service;

import com.google.protobuf.Message;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.status.ServiceTasks;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.TaskCounts;
import org.skep.protocol.control.TaskList;
import org.skep.rules.Dependents;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Serves the Control API calls for tasks. */
@Component
public final class TaskOperations implements ControlMethods {
    private static final TableIndex<Task> BY_STACK =
            TableIndex.of(task -> Stream.of(Stacks.nameOf(task.getServiceAnnotations())));

    private final ManagerStore store;

    @Activate
    public TaskOperations(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getListTasksMethod(),
                call -> call.getCountsOnly()
                        ? List.<Message>copyOf(counts(call.getStack()))
                        : List.<Message>copyOf(call.getStack().isEmpty() ? list() : ofStack(call.getStack())),
                TaskOperations::toChunk);
        api.addList(
                ControlGrpc.getListTasksOfServiceMethod(),
                call -> ofService(call.getReference()),
                TaskOperations::toChunk);
        api.addList(
                ControlGrpc.getListTasksOnNodeMethod(), call -> onNode(call.getReference()), TaskOperations::toChunk);
        api.addUnary(ControlGrpc.getGetTaskMethod(), call -> get(call.getReference()));
    }

    private static TaskList toChunk(List<? extends Message> items) {
        TaskList.Builder chunk = TaskList.newBuilder();
        for (Message item : items) {
            if (item instanceof TaskCounts counts) {
                chunk.addCounts(counts);
            } else {
                chunk.addTasks((Task) item);
            }
        }
        return chunk.build();
    }

    private List<TaskCounts> counts(String stack) {
        View view = store.view();
        return ServiceTasks.count(
                stack.isEmpty()
                        ? view.services().all()
                        : new Dependents(view).ofStack(stack).toList(),
                view.tasks()::ofService,
                view.nodes().all());
    }

    public static Task find(View view, String reference) {
        if (reference.isBlank()) {
            throw SkepException.user("INVALID_ARGUMENT", "task name or ID must not be empty", "");
        }
        return view.tasks()
                .get(reference)
                .or(() -> findByName(view, reference))
                .orElseGet(() ->
                        ReferenceResolver.unique("task", reference, view.tasks().withIdPrefix(reference)));
    }

    /**
     * A full name ends with the task ID, so no name index is needed. {@code SERVICE.SLOT} selects the slot's newest
     * task.
     */
    private static Optional<Task> findByName(View view, String reference) {
        String taskId = reference.substring(reference.lastIndexOf('.') + 1);
        return view.tasks()
                .get(taskId)
                .filter(task -> TaskNames.full(task).equals(reference))
                .or(() -> newestOfSlot(view, reference));
    }

    private static Optional<Task> newestOfSlot(View view, String reference) {
        int dot = reference.lastIndexOf('.');
        if (dot < 0) {
            return Optional.empty();
        }
        return view.services()
                .named(reference.substring(0, dot))
                .flatMap(service -> view.tasks().allOfService(service.getId()).stream()
                        .filter(task -> TaskNames.of(task).equals(reference))
                        .min(TaskOrder.NEWEST_FIRST));
    }

    public List<Task> list() {
        return sorted(store.view().tasks().all());
    }

    private List<Task> ofStack(String stack) {
        return sorted(store.view().tasks().by(BY_STACK).get(stack).toList());
    }

    public List<Task> ofService(String serviceId) {
        return sorted(store.view().tasks().allOfService(serviceId));
    }

    public List<Task> onNode(String nodeId) {
        return sorted(store.view().tasks().onNode(nodeId));
    }

    public Task get(String reference) {
        return find(store.view(), reference);
    }

    private static List<Task> sorted(Collection<Task> tasks) {
        return tasks.stream().sorted(TaskOrder.NEWEST_FIRST).toList();
    }
}
