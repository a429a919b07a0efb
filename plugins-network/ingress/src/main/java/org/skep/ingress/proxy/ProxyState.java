package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one HAProxy process has loaded. Only Skep changes the process, so {@link ProxyUpdater} reads this state once,
 * and then records each of its commands here.
 *
 * @param servers whether each server is enabled, by {@code BACKEND/SERVER}
 * @param weights by {@code BACKEND/SERVER}
 * @param certificates the names of the files
 */
record ProxyState(
        AdminSocket socket,
        Map<Path, Map<String, String>> maps,
        List<String> backends,
        Map<String, Boolean> servers,
        Map<String, Integer> weights,
        Set<String> certificates) {

    // Columns of "show servers state".
    private static final int BACKEND_COLUMN = 1;
    private static final int SERVER_COLUMN = 3;
    private static final int ADMIN_STATE_COLUMN = 6;
    private static final int WEIGHT_COLUMN = 7;

    static ProxyState read(AdminSocket socket, ProxyFiles files) throws IOException {
        List<String> backends = socket.table("show backend").stream()
                .map(row -> row.get(0))
                .filter(name -> name.startsWith(HaproxyConfig.BACKEND_PREFIX))
                .toList();
        ProxyState state =
                new ProxyState(socket, new HashMap<>(), backends, new HashMap<>(), new HashMap<>(), new HashSet<>());
        for (List<String> row : socket.table("show servers state")) {
            if (row.size() > WEIGHT_COLUMN && row.get(BACKEND_COLUMN).startsWith(HaproxyConfig.BACKEND_PREFIX)) {
                String name = row.get(BACKEND_COLUMN) + "/" + row.get(SERVER_COLUMN);
                state.servers.put(name, row.get(ADMIN_STATE_COLUMN).equals("0"));
                state.weights.put(name, Integer.parseInt(row.get(WEIGHT_COLUMN)));
            }
        }
        socket.table("show ssl crt-list " + files.certificateList()).forEach(row -> state.certificates.add(row.get(0)));
        state.certificates.remove(files.placeholderCertificate().toString());
        return state;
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
