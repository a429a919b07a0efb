package org.skep.api.testing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Host;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.network.NetworkMap.Task;
import org.skep.api.network.SwarmNetworks;

/** An overlay network topology that a test controls. Listeners are called on the thread that makes a change. */
public final class FakeSwarmNetworks implements SwarmNetworks {

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile List<JoinedContainer> joined = List.of();
    private volatile Supplier<Optional<NetworkMap>> applied = Optional::empty;
    private NetworkMap map;

    /** @param nodeId this host's node ID */
    public FakeSwarmNetworks(String nodeId) {
        map = new NetworkMap(nodeId, Map.of(), Map.of(), Map.of(), Map.of());
    }

    @Override
    public synchronized NetworkMap now() {
        return map;
    }

    @Override
    public Follower follow(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public Follower follow(Runnable listener, Supplier<Optional<NetworkMap>> appliedMap) {
        applied = appliedMap;
        return follow(listener);
    }

    /** Returns whether the last subscriber that routes connections has applied the current map. */
    public boolean isApplied() {
        return applied.get().equals(Optional.of(now()));
    }

    @Override
    public void joined(List<JoinedContainer> containers) {
        joined = containers;
    }

    /** Returns the standalone containers that a driver last reported. */
    public List<JoinedContainer> joined() {
        return joined;
    }

    /** Applies several changes at once, like one message from a manager. */
    public void change(UnaryOperator<NetworkMap> change) {
        synchronized (this) {
            map = change.apply(map);
        }
        listeners.forEach(Runnable::run);
    }

    public void put(SwarmNetwork network) {
        change(old -> new NetworkMap(
                old.nodeId(),
                with(old.networks(), network.description().id(), network),
                old.hosts(),
                old.services(),
                old.tasks()));
    }

    public void put(Host host) {
        change(old -> new NetworkMap(
                old.nodeId(), old.networks(), with(old.hosts(), host.nodeId(), host), old.services(), old.tasks()));
    }

    public void put(Service service) {
        change(old -> new NetworkMap(
                old.nodeId(), old.networks(), old.hosts(), with(old.services(), service.id(), service), old.tasks()));
    }

    public void put(Task task) {
        change(old -> new NetworkMap(
                old.nodeId(), old.networks(), old.hosts(), old.services(), with(old.tasks(), task.id(), task)));
    }

    /** @param id the ID of a network, host, service or task */
    public void remove(String id) {
        change(old -> new NetworkMap(
                old.nodeId(),
                without(old.networks(), id),
                without(old.hosts(), id),
                without(old.services(), id),
                without(old.tasks(), id)));
    }

    private static <T> Map<String, T> with(Map<String, T> old, String id, T item) {
        Map<String, T> all = new HashMap<>(old);
        all.put(id, item);
        return Map.copyOf(all);
    }

    private static <T> Map<String, T> without(Map<String, T> old, String id) {
        if (!old.containsKey(id)) {
            return old;
        }
        Map<String, T> rest = new HashMap<>(old);
        rest.remove(id);
        return Map.copyOf(rest);
    }
}
