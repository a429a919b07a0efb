package org.skep.store.internal;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Task;
import org.skep.store.TaskTable;

/** The task table, with additional indexes by service and slot, and by node. */
final class IndexedTaskTable extends ObjectTable<Task> implements TaskTable {

    private final TreePMap<String, TreePMap<SlotIndexKey, Task>> byService;
    private final TreePMap<String, TreePMap<String, Task>> byNode;

    /** Sorts by slot, then by task ID. */
    private record SlotIndexKey(long slot, String id) implements Comparable<SlotIndexKey> {

        static SlotIndexKey of(Task task) {
            return new SlotIndexKey(task.getSlot(), task.getId());
        }

        @Override
        public int compareTo(SlotIndexKey other) {
            int bySlot = Long.compareUnsigned(slot, other.slot);
            return bySlot != 0 ? bySlot : id.compareTo(other.id);
        }
    }

    IndexedTaskTable(KindDescriptor<Task> descriptor) {
        super(descriptor);
        byService = TreePMap.empty();
        byNode = TreePMap.empty();
    }

    private IndexedTaskTable(
            KindDescriptor<Task> descriptor,
            TreePMap<String, Task> byId,
            TreePMap<String, String> byName,
            TableHistory history,
            TreePMap<String, TreePMap<SlotIndexKey, Task>> byService,
            TreePMap<String, TreePMap<String, Task>> byNode) {
        super(descriptor, byId, byName, history);
        this.byService = byService;
        this.byNode = byNode;
    }

    @Override
    IndexedTaskTable with(Task task) {
        Task before = find(task.getId());
        TreePMap<String, TreePMap<SlotIndexKey, Task>> services = byService;
        TreePMap<String, TreePMap<String, Task>> nodes = byNode;
        if (before != null && !inSameSlot(before, task)) {
            services = remove(services, serviceKey(before), SlotIndexKey.of(before));
        }
        if (before != null && !before.getNodeId().equals(task.getNodeId())) {
            nodes = remove(nodes, before.getNodeId(), before.getId());
        }
        return new IndexedTaskTable(
                descriptor(),
                idIndexWith(task),
                updatedNameIndex(before, task),
                historyWith(task),
                put(services, serviceKey(task), SlotIndexKey.of(task), task),
                put(nodes, task.getNodeId(), task.getId(), task));
    }

    private static boolean inSameSlot(Task one, Task other) {
        return one.getSlot() == other.getSlot() && serviceKey(one).equals(serviceKey(other));
    }

    /** The tasks of pre-start steps have their own group, so that no reader counts them as replicas by accident. */
    private static String serviceKey(Task task) {
        return PreStartSteps.isStep(task) ? preStartKey(task.getServiceId()) : task.getServiceId();
    }

    private static String preStartKey(String serviceId) {
        return serviceId + "/pre-start";
    }

    @Override
    IndexedTaskTable without(String id) {
        Task before = find(id);
        if (before == null) {
            return this;
        }
        return new IndexedTaskTable(
                descriptor(),
                idIndexWithout(id),
                updatedNameIndex(before, null),
                historyWith(before),
                remove(byService, serviceKey(before), SlotIndexKey.of(before)),
                remove(byNode, before.getNodeId(), id));
    }

    /**
     * Adds the task to an index under {@code group}, which is a service ID or a node ID. The task is not indexed if
     * that ID is empty.
     */
    private static <K extends Comparable<K>> TreePMap<String, TreePMap<K, Task>> put(
            TreePMap<String, TreePMap<K, Task>> index, String group, K key, Task task) {
        if (group.isEmpty()) {
            return index;
        }
        TreePMap<K, Task> members = index.get(group);
        TreePMap<K, Task> base = members == null ? TreePMap.empty() : members;
        return index.plus(group, base.plus(key, task));
    }

    private static <K> TreePMap<String, TreePMap<K, Task>> remove(
            TreePMap<String, TreePMap<K, Task>> index, String group, K key) {
        if (group.isEmpty()) {
            return index;
        }
        TreePMap<K, Task> remaining = index.get(group).minus(key);
        return remaining.isEmpty() ? index.minus(group) : index.plus(group, remaining);
    }

    @Override
    public Collection<Task> ofService(String serviceId) {
        return group(byService, serviceId);
    }

    @Override
    public Collection<Task> preStartOf(String serviceId) {
        return group(byService, preStartKey(serviceId));
    }

    @Override
    public Collection<Task> allOfService(String serviceId) {
        Collection<Task> replicas = ofService(serviceId);
        Collection<Task> steps = preStartOf(serviceId);
        if (steps.isEmpty()) {
            return replicas;
        }
        return Stream.concat(replicas.stream(), steps.stream()).toList();
    }

    @Override
    public Collection<Task> inSlot(String serviceId, long slot) {
        TreePMap<SlotIndexKey, Task> group = byService.get(serviceId);
        return group == null
                ? List.of()
                : read(group.subMap(new SlotIndexKey(slot, ""), new SlotIndexKey(slot + 1, ""))
                        .values());
    }

    @Override
    public Collection<Task> onNode(String nodeId) {
        return group(byNode, nodeId);
    }

    private <K> Collection<Task> group(TreePMap<String, TreePMap<K, Task>> index, String key) {
        TreePMap<K, Task> group = index.get(key);
        return group == null ? List.of() : read(group.values());
    }
}
