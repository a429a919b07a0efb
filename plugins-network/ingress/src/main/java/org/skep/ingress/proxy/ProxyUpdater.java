package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.skep.ingress.certificate.HostCertificate;

/** Changes the servers, certificates and routes of a running HAProxy. Not thread-safe. */
final class ProxyUpdater {

    /** HAProxy 2.6 can crash if a server is deleted while a request still refers to the server. */
    private static final Duration DELETE_DELAY = Duration.ofMinutes(10);

    private final ProxyFiles files;

    /** When each server was first found disabled, by {@link System#nanoTime}. */
    private final Map<String, Long> disabledSince = new HashMap<>();

    /** Empty after an update that failed or was interrupted, so that the next update repairs the process. */
    private Optional<ProxyState> known = Optional.empty();

    ProxyUpdater(ProxyFiles files) {
        this.files = files;
    }

    /** Returns false, without a change, if the process has too few free backends for the plan. */
    boolean update(AdminSocket socket, ProxyPlan plan) throws IOException {
        Optional<ProxyState> last = known.filter(state -> state.socket().equals(socket));
        known = Optional.empty();
        ProxyState state = last.isPresent() ? last.get() : ProxyState.read(socket, files);
        Map<String, String> backends = assignBackends(state, plan);
        if (!backends.keySet().containsAll(plan.pools().keySet())) {
            return false;
        }
        Map<String, Server> desired = new HashMap<>();
        plan.pools().forEach((pool, members) -> {
            for (Server server : members) {
                desired.put(backends.get(pool) + "/" + server.name(), server);
            }
        });
        // Add before the maps change, and remove afterwards, so that every route always has its servers. A canary gets
        // no more than its share in between: higher weights apply before it is added, and lower weights after it is
        // removed.
        setWeights(state, desired, change -> change > 0);
        enableServers(state, desired);
        // A route gets its options before the route is served, and an option gets its users and clients first.
        Map<RuleMap, Map<String, String>> options = plan.optionMaps().entries();
        for (RuleMap map :
                List.of(RuleMap.PASSWORDS, RuleMap.CLIENTS, RuleMap.PATHS, RuleMap.IDLE_SERVERS, RuleMap.OPTIONS)) {
            putEntries(state, files.map(map), options.get(map));
        }
        updateMap(state, files.routeMap(), plan.routeMap(backends));
        disableServers(state, desired.keySet());
        setWeights(state, desired, change -> change < 0);
        // The map of hosts enables the redirects to HTTPS, so the certificates come first.
        addCertificates(state, plan);
        updateMap(state, files.hostMap(), plan.hosts());
        removeCertificates(state, plan);
        for (RuleMap map : RuleMap.values()) {
            removeEntries(state, files.map(map), options.get(map));
        }
        known = Optional.of(state);
        return true;
    }

    /** Returns the backend of each pool. A pool keeps its backend, and a new pool gets a backend that is not in use. */
    private Map<String, String> assignBackends(ProxyState state, ProxyPlan plan) throws IOException {
        Map<String, String> backends = new HashMap<>();
        Set<String> used = new HashSet<>();
        for (String value : state.entries(files.routeMap()).values()) {
            used.add(RouteAction.backendOf(value));
            if (plan.pools().containsKey(RouteAction.poolOf(value))) {
                backends.put(RouteAction.poolOf(value), RouteAction.backendOf(value));
            }
        }
        state.servers().forEach((server, enabled) -> {
            if (enabled) {
                used.add(server.substring(0, server.indexOf('/')));
            }
        });
        Deque<String> free = state.backends().stream()
                .filter(name -> !used.contains(name))
                .collect(Collectors.toCollection(ArrayDeque::new));
        for (String pool : plan.pools().keySet()) {
            if (!backends.containsKey(pool) && !free.isEmpty()) {
                backends.put(pool, free.remove());
            }
        }
        return backends;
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

    /** A disabled server receives no new requests, and keeps its open connections. */
    private void disableServers(ProxyState state, Set<String> desired) throws IOException {
        long now = System.nanoTime();
        Map<String, Boolean> servers = state.servers();
        disabledSince.keySet().removeIf(name -> desired.contains(name) || servers.getOrDefault(name, true));
        for (String name : without(servers.keySet(), desired)) {
            long since = disabledSince.computeIfAbsent(name, any -> now);
            if (servers.get(name)) {
                state.socket().change("disable server " + name, "");
                servers.put(name, false);
            } else if (now - since > DELETE_DELAY.toNanos()
                    // HAProxy refuses while the server has connections. A later update tries again.
                    && state.socket().run("del server " + name).contains("Server deleted")) {
                servers.remove(name);
                state.weights().remove(name);
            }
        }
    }

    private static void updateMap(ProxyState state, Path map, Map<String, String> desired) throws IOException {
        putEntries(state, map, desired);
        removeEntries(state, map, desired);
    }

    private static void putEntries(ProxyState state, Path map, Map<String, String> desired) throws IOException {
        Map<String, String> current = state.entries(map);
        for (Map.Entry<String, String> entry : desired.entrySet()) {
            String previous = current.put(entry.getKey(), entry.getValue());
            if (!entry.getValue().equals(previous)) {
                String verb = previous == null ? "add" : "set";
                state.socket().change(verb + " map " + map + " " + entry.getKey() + " " + entry.getValue(), "");
            }
        }
    }

    private static void removeEntries(ProxyState state, Path map, Map<String, String> desired) throws IOException {
        Map<String, String> current = state.entries(map);
        for (String key : without(current.keySet(), desired.keySet())) {
            state.socket().change("del map " + map + " " + key, "");
            current.remove(key);
        }
    }

    private static List<String> without(Set<String> all, Set<String> kept) {
        return all.stream().filter(name -> !kept.contains(name)).toList();
    }

    /** A renewed certificate is a new entry, so a host name has a certificate at all times. */
    private void addCertificates(ProxyState state, ProxyPlan plan) throws IOException {
        AdminSocket socket = state.socket();
        for (Map.Entry<String, HostCertificate> entry : plan.certificates().entrySet()) {
            String file = files.certificate(entry.getValue()).toString();
            if (!state.certificates().add(file)) {
                continue;
            }
            try {
                // The certificate exists already if an earlier update was interrupted.
                socket.run("new ssl cert " + file);
                socket.change("set ssl cert " + file + " <<\n" + HaproxyConfig.pem(entry.getValue()), "Transaction");
                socket.change("commit ssl cert " + file, "Success!");
                String listEntry = file + " " + entry.getKey() + "\n";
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

    private void removeCertificates(ProxyState state, ProxyPlan plan) throws IOException {
        Set<String> desired = plan.certificates().values().stream()
                .map(certificate -> files.certificate(certificate).toString())
                .collect(Collectors.toSet());
        for (String file : without(state.certificates(), desired)) {
            state.socket().change("del ssl crt-list " + files.certificateList() + " " + file, "deleted in");
            state.socket().change("del ssl cert " + file, "deleted!");
            state.certificates().remove(file);
        }
    }
}
