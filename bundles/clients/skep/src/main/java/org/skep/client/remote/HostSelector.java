package org.skep.client.remote;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.skep.api.util.Threads;
import org.skep.client.ssh.HostKeyException;
import org.skep.client.ssh.SshDialer;
import org.skep.client.ssh.SshHost;
import org.skep.shell.feature.NodeKindSource.Kind;

/**
 * Connects to the only host, or to the first of several hosts that responds as a manager. A manager without a quorum is
 * the last choice.
 */
record HostSelector(SshDialer dialer) {

    /** After this time, the next host is tried too. */
    private static final long HEAD_START_MILLIS = 1_000;

    NodeConnection connect(List<SshHost> hosts) throws IOException, InterruptedException {
        CompletionService<SshDialer.Handshake> handshakes =
                new ExecutorCompletionService<>(task -> Threads.start("connect", task));
        Map<Future<SshDialer.Handshake>, SshHost> running = new HashMap<>();
        List<String> failures = new ArrayList<>();
        List<NodeConnection> impaired = new ArrayList<>();
        Iterator<SshHost> remaining = hosts.iterator();
        while (remaining.hasNext() || !running.isEmpty()) {
            if (remaining.hasNext()) {
                SshHost next = remaining.next();
                running.put(handshakes.submit(() -> dialer.connect(next)), next);
            }
            Future<SshDialer.Handshake> done =
                    remaining.hasNext() ? handshakes.poll(HEAD_START_MILLIS, TimeUnit.MILLISECONDS) : handshakes.take();
            if (done == null) {
                continue;
            }
            SshHost host = running.remove(done);
            try {
                NodeConnection connection = new NodeConnection(dialer.login(result(done)));
                if (hosts.size() == 1 || connection.is(Kind.MANAGER)) {
                    impaired.forEach(NodeConnection::close);
                    return connection;
                }
                if (connection.is(Kind.IMPAIRED_MANAGER)) {
                    impaired.add(connection);
                } else {
                    connection.close();
                    failures.add(host + ": the node is not a manager");
                }
            } catch (HostKeyException e) {
                throw e;
            } catch (IOException e) {
                failures.add(host + ": " + e.getMessage());
            }
        }
        if (!impaired.isEmpty()) {
            return impaired.getFirst();
        }
        throw new IOException(
                "cannot connect to " + (hosts.size() == 1 ? "" : "a manager:\n  ") + String.join("\n  ", failures));
    }

    private static SshDialer.Handshake result(Future<SshDialer.Handshake> done)
            throws IOException, InterruptedException {
        try {
            return done.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause
                    ? cause
                    : new IOException(e.getCause().getMessage(), e);
        }
    }
}
