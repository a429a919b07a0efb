package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The entries of one HAProxy process. Only Skep changes the process, so {@link ProxyUpdater} reads this state once,
 * and then records each of its commands here.
 *
 * @param backends the backend of each pool that a route uses
 * @param unusedBackends the backends that no route uses
 * @param servers whether each server is enabled, by {@code BACKEND/SERVER}
 * @param weights by {@code BACKEND/SERVER}
 * @param disabledSince when each server was first found disabled, by {@link System#nanoTime}
 * @param certificates the IDs of the certificates
 */
record ProxyState(
        AdminSocket socket,
        Map<Path, Map<String, String>> maps,
        Map<String, String> backends,
        Set<String> unusedBackends,
        SortedMap<String, Boolean> servers,
        Map<String, Integer> weights,
        Map<String, Long> disabledSince,
        Set<String> certificates) {

    // Columns of "show servers state".
    private static final int BACKEND_COLUMN = 1;
    private static final int SERVER_COLUMN = 3;
    private static final int ADMIN_STATE_COLUMN = 6;
    private static final int WEIGHT_COLUMN = 7;

    static ProxyState read(AdminSocket socket, ProxyFiles files) throws IOException {
        ProxyState state = new ProxyState(
                socket,
                new HashMap<>(),
                new HashMap<>(),
                new LinkedHashSet<>(),
                new TreeMap<>(),
                new HashMap<>(),
                new HashMap<>(),
                new HashSet<>());
        socket.table("show backend").stream()
                .map(row -> row.get(0))
                .filter(name -> name.startsWith(HaproxyConfig.BACKEND_PREFIX))
                .forEach(state.unusedBackends::add);
        for (String value : state.entries(files.routeMap()).values()) {
            if (state.unusedBackends.remove(RouteAction.backendOf(value))) {
                state.backends.put(RouteAction.poolOf(value), RouteAction.backendOf(value));
            }
        }
        for (List<String> row : socket.table("show servers state")) {
            if (row.size() > WEIGHT_COLUMN && row.get(BACKEND_COLUMN).startsWith(HaproxyConfig.BACKEND_PREFIX)) {
                String name = row.get(BACKEND_COLUMN) + "/" + row.get(SERVER_COLUMN);
                state.servers.put(name, row.get(ADMIN_STATE_COLUMN).equals("0"));
                state.weights.put(name, Integer.parseInt(row.get(WEIGHT_COLUMN)));
            }
        }
        socket.table("show ssl crt-list " + files.certificateList()).stream()
                .map(row -> Path.of(row.get(0)))
                .filter(file -> !file.equals(files.placeholderCertificate()))
                .forEach(file -> state.certificates.add(ProxyFiles.certificateId(file)));
        return state;
    }

    /** Returns a view of the part of {@link #servers} that belongs to the backend. */
    Map<String, Boolean> serversOf(String backend) {
        return servers.subMap(backend + "/", backend + "/" + Character.MAX_VALUE);
    }

    Map<String, String> entries(Path map) throws IOException {
        if (!maps.containsKey(map)) {
            maps.put(map, readMap(map));
        }
        return maps.get(map);
    }

    private Map<String, String> readMap(Path map) throws IOException {
        Map<String, String> entries = new HashMap<>();
        for (List<String> row : socket.table("show map " + map)) {
            if (row.size() != 3 || !row.get(0).startsWith("0x")) {
                throw new IOException("HAProxy cannot list " + map + ": " + String.join(" ", row));
            }
            entries.put(row.get(1), row.get(2));
        }
        return entries;
    }
}
