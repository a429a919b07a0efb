package org.skep.control;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Task;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.TaskCounts;
import org.skep.protocol.control.TaskList;

/** Reads tasks. The name of a task is {@code SERVICE.SLOT.ID}. */
public final class Tasks extends ObjectReader<Task> {

    public Tasks(LeaderStub api) {
        super(api, ControlGrpc.getListTasksMethod(), TaskList::getTasksList, ControlGrpc.getGetTaskMethod());
    }

    /** Returns the tasks of a stack, including those of its removed services. */
    public List<Task> ofStack(String stack) {
        ListRequest request = ListRequest.newBuilder().setStack(stack).build();
        return api.list(ControlGrpc.getListTasksMethod(), request, TaskList::getTasksList);
    }

    /** Returns the tasks of the service's replicas. */
    public List<Task> ofService(String serviceId) {
        return allOfService(serviceId).stream()
                .filter(task -> !PreStartSteps.isStep(task))
                .toList();
    }

    /** Returns the tasks of the service's replicas and pre-start steps. */
    public List<Task> allOfService(String serviceId) {
        return api.list(leader -> leader.listTasksOfService(reference(serviceId)), TaskList::getTasksList);
    }

    public List<Task> onNode(String nodeId) {
        return api.list(leader -> leader.listTasksOnNode(reference(nodeId)), TaskList::getTasksList);
    }

    /** Returns the task counts of each service, by service ID. This is much cheaper than listing the tasks. */
    public Map<String, TaskCounts> counts() {
        return counts("");
    }

    /** Like {@link #counts()}, but may omit the services outside the stack. */
    public Map<String, TaskCounts> counts(String stack) {
        return api
                .list(
                        leader -> leader.listTasks(ListRequest.newBuilder()
                                .setCountsOnly(true)
                                .setStack(stack)
                                .build()),
                        TaskList::getCountsList)
                .stream()
                .collect(Collectors.toMap(TaskCounts::getServiceId, Function.identity()));
    }
}
