package org.skep.control.client;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.control.LeaderStub;
import org.skep.control.Tasks;
import org.skep.control.status.ServiceTasks;
import org.skep.protocol.Node;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Task;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.NodeList;
import org.skep.protocol.control.TaskCounts;
import org.skep.protocol.control.TaskList;

/** Implements {@link Tasks} with calls to the leader. */
record TasksClient(LeaderStub api) implements Tasks {

    @Override
    public List<Task> list() {
        return api.list(leader -> leader.listTasks(ListRequest.getDefaultInstance()), TaskList::getTasksList);
    }

    @Override
    public List<Task> ofService(String serviceId) {
        return allOfService(serviceId).stream()
                .filter(task -> !PreStartSteps.isStep(task))
                .toList();
    }

    @Override
    public List<Task> allOfService(String serviceId) {
        return api.list(leader -> leader.listTasksOfService(reference(serviceId)), TaskList::getTasksList);
    }

    @Override
    public List<Task> onNode(String nodeId) {
        return api.list(leader -> leader.listTasksOnNode(reference(nodeId)), TaskList::getTasksList);
    }

    @Override
    public Map<String, TaskCounts> counts() {
        List<TaskList> chunks = api.list(
                leader -> leader.listTasks(
                        ListRequest.newBuilder().setCountsOnly(true).build()),
                List::of);
        // An older leader sends the tasks instead of the counts.
        List<Task> tasks =
                chunks.stream().flatMap(chunk -> chunk.getTasksList().stream()).toList();
        Stream<TaskCounts> counts = tasks.isEmpty()
                ? chunks.stream().flatMap(chunk -> chunk.getCountsList().stream())
                : ServiceTasks.count(new ServicesClient(api).list(), tasks, listNodes()).stream();
        return counts.collect(Collectors.toMap(TaskCounts::getServiceId, Function.identity()));
    }

    private List<Node> listNodes() {
        return api.list(leader -> leader.listNodes(ListRequest.getDefaultInstance()), NodeList::getNodesList);
    }

    @Override
    public Task get(String reference) {
        return api.call(leader -> leader.getTask(reference(reference)));
    }
}
