package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.skep.ingress.certificate.HostCertificate;

/**
 * Changes the servers, certificates and routes of a running HAProxy. Each update reads the state from HAProxy, so an
 * update also repairs an earlier update that failed or was interrupted. Not thread-safe.
 */
final class ProxyUpdater {

    /** HAProxy 2.6 can crash if a server is deleted while a request still refers to the server. */
    private static final Duration DELETE_DELAY = Duration.ofMinutes(10);

    // Columns of "show servers state".
    private static final int BACKEND_COLUMN = 1;
    private static final int SERVER_COLUMN = 3;
    private static final int ADMIN_STATE_COLUMN = 6;
    private static final int WEIGHT_COLUMN = 7;

    private final ProxyFiles files;

    /** When each server was first found disabled, by {@link System#nanoTime}. */
    private final Map<String, Long> disabledSince = new HashMap<>();

    ProxyUpdater(ProxyFiles files) {
        this.files = files;
    }

    /** Returns false, without a change, if the process has too few free backends for the plan. */
    boolean update(AdminSocket socket, ProxyPlan plan) throws IOException {
        Map<String, String> routes = readMap(socket, files.routeMap());
        Map<String, String> weights = new HashMap<>();
        Map<String, Boolean> servers = readServers(socket, weights);
        Map<String, String> backends = assignBackends(socket, plan, routes, servers);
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
        setWeights(socket, desired, weights, change -> change > 0);
        enableServers(socket, desired, servers);
        // A route gets its options before the route is served, and an option gets its users and clients first.
        Map<RuleMap, Map<String, String>> options = plan.optionMaps().entries();
        Map<RuleMap, Map<String, String>> oldOptions = new EnumMap<>(RuleMap.class);
        for (RuleMap map :
                List.of(RuleMap.PASSWORDS, RuleMap.CLIENTS, RuleMap.PATHS, RuleMap.IDLE_SERVERS, RuleMap.OPTIONS)) {
            oldOptions.put(map, readMap(socket, files.map(map)));
            putEntries(socket, files.map(map), oldOptions.get(map), options.get(map));
        }
        updateMap(socket, files.routeMap(), routes, plan.routeMap(backends));
        disableServers(socket, desired.keySet(), servers);
        setWeights(socket, desired, weights, change -> change < 0);
        // The map of hosts enables the redirects to HTTPS, so the certificates come first.
        Set<String> loaded = readCertificates(socket);
        addCertificates(socket, plan, loaded);
        updateMap(socket, files.hostMap(), readMap(socket, files.hostMap()), plan.hosts());
        removeCertificates(socket, plan, loaded);
        for (RuleMap map : RuleMap.values()) {
            removeEntries(socket, files.map(map), oldOptions.get(map), options.get(map));
        }
        return true;
    }

    private static Map<String, String> readMap(AdminSocket socket, Path map) throws IOException {
        Map<String, String> entries = new HashMap<>();
        for (List<String> row : socket.table("show map " + map)) {
            if (row.size() != 3 || !row.get(0).startsWith("0x")) {
                throw new IOException("HAProxy cannot list " + map + ": " + String.join(" ", row));
            }
            entries.put(row.get(1), row.get(2));
        }
        return entries;
    }

    /** Returns whether each server is enabled, by {@code BACKEND/SERVER}, and adds each server's weight to the map. */
    private static Map<String, Boolean> readServers(AdminSocket socket, Map<String, String> weights)
            throws IOException {
        Map<String, Boolean> servers = new HashMap<>();
        for (List<String> row : socket.table("show servers state")) {
            if (row.size() > WEIGHT_COLUMN && row.get(BACKEND_COLUMN).startsWith(HaproxyConfig.BACKEND_PREFIX)) {
                boolean enabled = row.get(ADMIN_STATE_COLUMN).equals("0");
                String name = row.get(BACKEND_COLUMN) + "/" + row.get(SERVER_COLUMN);
                servers.put(name, enabled);
                weights.put(name, row.get(WEIGHT_COLUMN));
            }
        }
        return servers;
    }

    /** Returns the backend of each pool. A pool keeps its backend, and a new pool gets a backend that is not in use. */
    private static Map<String, String> assignBackends(
            AdminSocket socket, ProxyPlan plan, Map<String, String> routes, Map<String, Boolean> servers)
            throws IOException {
        Map<String, String> backends = new HashMap<>();
        Set<String> used = new HashSet<>();
        for (String value : routes.values()) {
            used.add(RouteAction.backendOf(value));
            if (plan.pools().containsKey(RouteAction.poolOf(value))) {
                backends.put(RouteAction.poolOf(value), RouteAction.backendOf(value));
            }
        }
        servers.forEach((server, enabled) -> {
            if (enabled) {
                used.add(server.substring(0, server.indexOf('/')));
            }
        });
        Deque<String> free = socket.table("show backend").stream()
                .map(row -> row.get(0))
                .filter(name -> name.startsWith(HaproxyConfig.BACKEND_PREFIX) && !used.contains(name))
                .collect(Collectors.toCollection(ArrayDeque::new));
        for (String pool : plan.pools().keySet()) {
            if (!backends.containsKey(pool) && !free.isEmpty()) {
                backends.put(pool, free.remove());
            }
        }
        return backends;
    }

    private static void enableServers(AdminSocket socket, Map<String, Server> desired, Map<String, Boolean> servers)
            throws IOException {
        for (Map.Entry<String, Server> entry : desired.entrySet()) {
            String name = entry.getKey();
            if (!servers.containsKey(name)) {
                socket.change("add server " + name + " " + entry.getValue().arguments(), "New server registered");
            }
            if (!servers.getOrDefault(name, false)) {
                socket.change("enable health " + name, "");
                socket.change("enable server " + name, "");
            }
        }
    }

    private static void setWeights(
            AdminSocket socket, Map<String, Server> desired, Map<String, String> weights, IntPredicate applies)
            throws IOException {
        for (Map.Entry<String, Server> entry : desired.entrySet()) {
            String current = weights.get(entry.getKey());
            int weight = entry.getValue().weight();
            if (current != null && applies.test(weight - Integer.parseInt(current))) {
                socket.change("set weight " + entry.getKey() + " " + weight, "");
            }
        }
    }

    /** A disabled server receives no new requests, and keeps its open connections. */
    private void disableServers(AdminSocket socket, Set<String> desired, Map<String, Boolean> servers)
            throws IOException {
        long now = System.nanoTime();
        disabledSince.keySet().removeIf(name -> desired.contains(name) || servers.getOrDefault(name, true));
        for (Map.Entry<String, Boolean> server : servers.entrySet()) {
            String name = server.getKey();
            if (desired.contains(name)) {
                continue;
            }
            long since = disabledSince.computeIfAbsent(name, any -> now);
            if (server.getValue()) {
                socket.change("disable server " + name, "");
            } else if (now - since > DELETE_DELAY.toNanos()) {
                // HAProxy refuses while the server has connections. A later update tries again.
                socket.run("del server " + name);
            }
        }
    }

    private static void updateMap(
            AdminSocket socket, Path map, Map<String, String> current, Map<String, String> desired) throws IOException {
        putEntries(socket, map, current, desired);
        removeEntries(socket, map, current, desired);
    }

    private static void putEntries(
            AdminSocket socket, Path map, Map<String, String> current, Map<String, String> desired) throws IOException {
        for (Map.Entry<String, String> entry : desired.entrySet()) {
            if (!entry.getValue().equals(current.get(entry.getKey()))) {
                String verb = current.containsKey(entry.getKey()) ? "set" : "add";
                socket.change(verb + " map " + map + " " + entry.getKey() + " " + entry.getValue(), "");
            }
        }
    }

    private static void removeEntries(
            AdminSocket socket, Path map, Map<String, String> current, Map<String, String> desired) throws IOException {
        for (String key : current.keySet()) {
            if (!desired.containsKey(key)) {
                socket.change("del map " + map + " " + key, "");
            }
        }
    }

    private Set<String> readCertificates(AdminSocket socket) throws IOException {
        return socket.table("show ssl crt-list " + files.certificateList()).stream()
                .map(row -> row.get(0))
                .filter(file -> !file.equals(files.placeholderCertificate().toString()))
                .collect(Collectors.toSet());
    }

    /** A renewed certificate is a new entry, so a host name has a certificate at all times. */
    private void addCertificates(AdminSocket socket, ProxyPlan plan, Set<String> loaded) throws IOException {
        for (Map.Entry<String, HostCertificate> entry : plan.certificates().entrySet()) {
            String file = files.certificate(entry.getValue()).toString();
            if (loaded.contains(file)) {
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

    private void removeCertificates(AdminSocket socket, ProxyPlan plan, Set<String> loaded) throws IOException {
        Set<String> desired = plan.certificates().values().stream()
                .map(certificate -> files.certificate(certificate).toString())
                .collect(Collectors.toSet());
        for (String file : loaded) {
            if (!desired.contains(file)) {
                socket.change("del ssl crt-list " + files.certificateList() + " " + file, "deleted in");
                socket.change("del ssl cert " + file, "deleted!");
            }
        }
    }
}
