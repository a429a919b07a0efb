package org.skep.control.server.authz;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.skep.api.swarm.Indexed;
import org.skep.protocol.Task;
import org.skep.store.Table;
import org.skep.store.TableIndex;
import org.skep.store.TaskTable;

/** The objects of a table that pass a filter. */
class FilteredTable<T> implements Table<T> {

    private final Table<T> table;
    private final Predicate<T> filter;

    FilteredTable(Table<T> table, Predicate<T> filter) {
        this.table = table;
        this.filter = filter;
    }

    @Override
    public Optional<T> get(String id) {
        return table.get(id).filter(filter);
    }

    @Override
    public Optional<T> named(String name) {
        return table.named(name).filter(filter);
    }

    @Override
    public List<T> withIdPrefix(String prefix) {
        return filter(table.withIdPrefix(prefix));
    }

    @Override
    public Collection<T> all() {
        return filter(table.all());
    }

    @Override
    public Indexed<T> by(TableIndex<T> index) {
        return table.by(index).transform(objects -> objects.filter(filter));
    }

    @Override
    public long weight(TableIndex<T> index) {
        return table.weight(index);
    }

    @Override
    public int size() {
        return all().size();
    }

    final List<T> filter(Collection<T> objects) {
        return objects.stream().filter(filter).toList();
    }

    /** The tasks that pass a filter. */
    static final class OfTasks extends FilteredTable<Task> implements TaskTable {

        private final TaskTable tasks;

        OfTasks(TaskTable tasks, Predicate<Task> filter) {
            super(tasks, filter);
            this.tasks = tasks;
        }

        @Override
        public Collection<Task> ofService(String serviceId) {
            return filter(tasks.ofService(serviceId));
        }

        @Override
        public Collection<Task> preStartOf(String serviceId) {
            return filter(tasks.preStartOf(serviceId));
        }

        @Override
        public Collection<Task> allOfService(String serviceId) {
            return filter(tasks.allOfService(serviceId));
        }

        @Override
        public Collection<Task> inSlot(String serviceId, long slot) {
            return filter(tasks.inSlot(serviceId, slot));
        }

        @Override
        public Collection<Task> onNode(String nodeId) {
            return filter(tasks.onNode(nodeId));
        }
    }
}
