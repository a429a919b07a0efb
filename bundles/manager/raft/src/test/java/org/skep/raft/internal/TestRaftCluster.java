package org.skep.raft.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.node.NodeCredentials;
import org.skep.api.node.NodeIdentity;
import org.skep.api.testing.TestAuthority;
import org.skep.daemon.Endpoint;
import org.skep.daemon.ManagerStart;
import org.skep.daemon.NodeAddresses;

/** A set of managers on loopback that have each other's addresses. */
final class TestRaftCluster {

    static final String ID = "cluster";

    final TestAuthority authority;
    private final Path directory;
    private final Map<String, Endpoint> managers = new ConcurrentHashMap<>();
    private final Set<String> removedManagers = ConcurrentHashMap.newKeySet();
    final Set<String> tooOld = ConcurrentHashMap.newKeySet();
    private final Set<Set<String>> separated = ConcurrentHashMap.newKeySet();
    private final Map<String, NodeCredentials> credentials = new ConcurrentHashMap<>();

    TestRaftCluster(Path directory) {
        this(directory, new TestAuthority());
    }

    TestRaftCluster(Path directory, TestAuthority authority) {
        this.directory = directory;
        this.authority = authority;
    }

    /** Sets an address other than loopback. */
    void setAddress(String nodeId, Endpoint endpoint) {
        managers.put(nodeId, endpoint);
    }

    TestRaftManager start(String nodeId, ManagerStart start) {
        return start(nodeId, start, 1000);
    }

    TestRaftManager start(String nodeId, ManagerStart start, long snapshotEntries) {
        return new TestRaftManager(
                this, nodeId, directory.resolve(nodeId), start, snapshotEntries, TestRaftManager.WRITE_DELAY);
    }

    NodeAddresses addresses(String nodeId) {
        Endpoint endpoint = managers.computeIfAbsent(nodeId, any -> new Endpoint("127.0.0.1", freePort() - 1));
        return new NodeAddresses(endpoint, endpoint);
    }

    Endpoint raftEndpoint(String nodeId) {
        return addresses(nodeId).listen().raft();
    }

    NodeCredentials credentials(String nodeId) {
        return credentials.computeIfAbsent(nodeId, any -> authority.credentials(new NodeIdentity(nodeId, true, ID)));
    }

    /** Hides the two managers' addresses from each other. */
    void separate(String one, String other) {
        separated.add(Set.of(one, other));
    }

    /** Removes a manager whose certificate is still valid. */
    void markRemoved(String nodeId) {
        removedManagers.add(nodeId);
    }

    boolean isRemoved(String nodeId) {
        return removedManagers.contains(nodeId);
    }

    Map<Endpoint, String> known(String by) {
        Map<Endpoint, String> known = new HashMap<>();
        managers.forEach((nodeId, endpoint) -> {
            if (nodeId.equals(by) || !separated.contains(Set.of(nodeId, by))) {
                known.put(endpoint.raft(), nodeId);
            }
        });
        return known;
    }

    Path directory(String nodeId) {
        return directory.resolve(nodeId);
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
