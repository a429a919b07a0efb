package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;

/** Changes the servers, certificates and routes of a running HAProxy. Not thread-safe. */
final class ProxyUpdater {

    /** HAProxy 2.6 can crash if a server is deleted while a request still refers to the server. */
    private static final Duration DELETE_DELAY = Duration.ofMinutes(10);

    private final ProxyFiles files;

    /** Empty after an update that failed or was interrupted, so that the next update repairs the process. */
    private Optional<ProxyState> known = Optional.empty();

    ProxyUpdater(ProxyFiles files) {
        this.files = files;
    }

    /**
     * Applies the changed entries of the plan, or all entries if the state of the process is unknown. Returns false,
     * without a change, if the process has too few free backends for the plan.
     */
    boolean update(AdminSocket socket, ProxyPlan plan) throws IOException {
        Optional<ProxyState> last = known.filter(state -> state.socket().equals(socket));
        known = Optional.empty();
        ProxyState state = last.isPresent() ? last.get() : readState(socket, plan);
        if (!assignBackends(state, plan.pools())) {
            return false;
        }
        Map<String, Server> desired = new HashMap<>();
        plan.pools().changedEntries().forEach((pool, members) -> {
            for (Server server : members) {
                desired.put(state.backends().get(pool) + "/" + server.name(), server);
            }
        });
        // Add before the maps change, and remove afterwards, so that every route always has its servers. A canary gets
        // no more than its share in between: higher weights apply before it is added, and lower weights after it is
        // removed.
        setWeights(state, desired, change -> change > 0);
        enableServers(state, desired);
        // A route gets its options before the route is served, and an option gets its users and clients first.
        for (RuleMap map :
                List.of(RuleMap.PASSWORDS, RuleMap.CLIENTS, RuleMap.PATHS, RuleMap.IDLE_SERVERS, RuleMap.OPTIONS)) {
            putEntries(state, files.map(map), plan.rules(map), Function.identity());
        }
        putEntries(state, files.routeMap(), plan.routes(), action -> action.toMapValue(state.backends()));
        removeEntries(state, files.routeMap(), plan.routes());
        releaseServers(state, plan.pools(), desired.keySet());
        deleteServers(state);
        setWeights(state, desired, change -> change < 0);
        // The map of hosts enables the redirects to HTTPS, so the certificates come first.
        addCertificates(state, plan.certificates());
        putEntries(state, files.hostMap(), plan.hosts(), Function.identity());
        removeEntries(state, files.hostMap(), plan.hosts());
        removeCertificates(state, plan.certificates());
        for (RuleMap map : RuleMap.values()) {
            removeEntries(state, files.map(map), plan.rules(map));
        }
        known = Optional.of(state);
        return true;
    }

    /** Marks all entries of the process and of the plan as changed. */
    private ProxyState readState(AdminSocket socket, ProxyPlan plan) throws IOException {
        ProxyState state = ProxyState.read(socket, files);
        plan.pools().markAllChanged(state.backends().keySet());
        plan.certificates().markAllChanged(state.certificates());
        plan.routes().markAllChanged(state.entries(files.routeMap()).keySet());
        plan.hosts().markAllChanged(state.entries(files.hostMap()).keySet());
        for (RuleMap map : RuleMap.values()) {
            plan.rules(map).markAllChanged(state.entries(files.map(map)).keySet());
        }
        // An interrupted update can leave enabled servers that no route uses.
        for (String backend : state.unusedBackends()) {
            disableServers(state, backend, Set.of());
        }
        return state;
    }

    /** A pool keeps its backend, and a new pool gets an unused backend. Returns false if there are too few. */
    private static boolean assignBackends(ProxyState state, SharedMap<Set<Server>> pools) {
        Iterator<String> unused = state.unusedBackends().iterator();
        for (String pool : pools.changedEntries().keySet()) {
            if (!state.backends().containsKey(pool)) {
                if (!unused.hasNext()) {
                    return false;
                }
                state.backends().put(pool, unused.next());
                unused.remove();
            }
        }
        return true;
    }

    private static void enableServers(ProxyState state, Map<String, Server> desired) throws IOException {
        AdminSocket socket = state.socket();
        for (Map.Entry<String, Server> entry : desired.entrySet()) {
            String name = entry.getKey();
            if (!state.servers().containsKey(name)) {
                socket.change("add server " + name + " " + entry.getValue().arguments(), "New server registered");
                state.weights().put(name, entry.getValue().weight());
            }
            if (!state.servers().getOrDefault(name, false)) {
                socket.change("enable health " + name, "");
                socket.change("enable server " + name, "");
                state.servers().put(name, true);
                state.disabledSince().remove(name);
            }
        }
    }

    private static void setWeights(ProxyState state, Map<String, Server> desired, IntPredicate applies)
            throws IOException {
        for (Map.Entry<String, Server> entry : desired.entrySet()) {
            Integer current = state.weights().get(entry.getKey());
            int weight = entry.getValue().weight();
            if (current != null && applies.test(weight - current)) {
                state.socket().change("set weight " + entry.getKey() + " " + weight, "");
                state.weights().put(entry.getKey(), weight);
            }
        }
    }

    /** Disables the servers that the changed pools have lost, and frees the backends of the removed pools. */
    private static void releaseServers(ProxyState state, SharedMap<Set<Server>> pools, Set<String> desired)
            throws IOException {
        for (String pool : pools.changedKeys()) {
            if (state.backends().containsKey(pool)) {
                disableServers(state, state.backends().get(pool), desired);
                if (!pools.entries().containsKey(pool)) {
                    state.unusedBackends().add(state.backends().remove(pool));
                }
            }
        }
    }

    /** A disabled server receives no new requests, and keeps its open connections. */
    private static void disableServers(ProxyState state, String backend, Set<String> desired) throws IOException {
        for (Map.Entry<String, Boolean> server : state.serversOf(backend).entrySet()) {
            if (!desired.contains(server.getKey())) {
                state.disabledSince().putIfAbsent(server.getKey(), System.nanoTime());
                if (server.setValue(false)) {
                    state.socket().change("disable server " + server.getKey(), "");
                }
            }
        }
    }

    private static void deleteServers(ProxyState state) throws IOException {
        for (String name : List.copyOf(state.disabledSince().keySet())) {
            if (System.nanoTime() - state.disabledSince().get(name) > DELETE_DELAY.toNanos()
                    // HAProxy refuses while the server has connections. A later update tries again.
                    && state.socket().run("del server " + name).contains("Server deleted")) {
                state.servers().remove(name);
                state.weights().remove(name);
                state.disabledSince().remove(name);
            }
        }
    }

    private static <V> void putEntries(ProxyState state, Path map, SharedMap<V> desired, Function<V, String> format)
            throws IOException {
        Map<String, String> current = state.entries(map);
        for (Map.Entry<String, V> entry : desired.changedEntries().entrySet()) {
            String value = format.apply(entry.getValue());
            String previous = current.put(entry.getKey(), value);
            if (!value.equals(previous)) {
                String verb = previous == null ? "add" : "set";
                state.socket().change(verb + " map " + map + " " + entry.getKey() + " " + value, "");
            }
        }
    }

    private static void removeEntries(ProxyState state, Path map, SharedMap<?> desired) throws IOException {
        for (String key : desired.removedKeys()) {
            if (state.entries(map).remove(key) != null) {
                state.socket().change("del map " + map + " " + key, "");
            }
        }
    }

    /** A renewed certificate is a new entry, so a host name has a certificate at all times. */
    private void addCertificates(ProxyState state, SharedMap<ProxyPlan.ServedCertificate> desired) throws IOException {
        AdminSocket socket = state.socket();
        for (ProxyPlan.ServedCertificate served : desired.changedEntries().values()) {
            if (!state.certificates().add(served.certificate().id())) {
                continue;
            }
            Path file = files.certificate(served.certificate().id());
            try {
                // The certificate exists already if an earlier update was interrupted.
                socket.run("new ssl cert " + file);
                socket.change(
                        "set ssl cert " + file + " <<\n" + HaproxyConfig.pem(served.certificate()), "Transaction");
                socket.change("commit ssl cert " + file, "Success!");
                String listEntry = file + " " + served.host() + "\n";
                socket.change("add ssl crt-list " + files.certificateList() + " <<\n" + listEntry, "Success!");
            } catch (IOException e) {
                abortTransaction(socket);
                throw e;
            }
        }
    }

    /** An open transaction for one certificate blocks all other certificates. */
    private static void abortTransaction(AdminSocket socket) throws IOException {
        for (List<String> row : socket.table("show ssl cert")) {
            if (row.get(0).startsWith("*")) {
                socket.run("abort ssl cert " + row.get(0).substring(1));
            }
        }
    }

    private void removeCertificates(ProxyState state, SharedMap<?> desired) throws IOException {
        for (String id : desired.removedKeys()) {
            if (state.certificates().remove(id)) {
                Path file = files.certificate(id);
                state.socket().change("del ssl crt-list " + files.certificateList() + " " + file, "deleted in");
                state.socket().change("del ssl cert " + file, "deleted!");
            }
        }
    }
}
