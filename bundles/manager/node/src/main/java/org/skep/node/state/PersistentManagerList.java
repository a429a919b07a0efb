package org.skep.node.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.skep.daemon.KnownManagers;

/** The known managers, stored in the node's record. */
public final class PersistentManagerList implements KnownManagers {

    /** Sorted, so that a list that differs only in order is not treated as a change. */
    private static final Comparator<Manager> ORDER = Comparator.comparing(Manager::nodeId)
            .thenComparing(manager -> manager.address().toString());

    private final NodeState state;
    private final BooleanSupplier isManager;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** @param isManager whether this node is a manager */
    public PersistentManagerList(NodeState state, BooleanSupplier isManager) {
        this.state = state;
        this.isManager = isManager;
    }

    @Override
    public List<Manager> all() {
        return state.member().or(state::record).map(this::all).orElse(List.of());
    }

    private List<Manager> all(NodeRecord node) {
        boolean listed =
                node.managers().stream().anyMatch(manager -> manager.nodeId().equals(node.nodeId()));
        if (listed || !isManager.getAsBoolean()) {
            return node.managers();
        }
        List<Manager> managers = new ArrayList<>(node.managers());
        managers.add(node.self());
        return managers;
    }

    @Override
    public void update(List<Manager> managers) {
        if (managers.isEmpty()) {
            return;
        }
        List<Manager> before = all();
        List<Manager> sorted = managers.stream().sorted(ORDER).toList();
        state.update(node -> node.withManagers(sorted));
        if (!all().equals(before)) {
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    public Follower follow(Runnable listener) {
        // Wrap the listener, so that each registration can be closed separately even if the same listener is registered
        // twice.
        Runnable entry = listener::run;
        listeners.add(entry);
        return () -> listeners.remove(entry);
    }
}
