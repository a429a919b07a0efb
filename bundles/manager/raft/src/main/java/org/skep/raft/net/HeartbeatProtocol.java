package org.skep.raft.net;

import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.raft.util.Utils;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.Tuple;
import org.skep.daemon.Endpoint;
import org.skep.raft.core.PeerLiveness;
import org.skep.raft.core.RaftLogPosition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JGroups protocol that detects which managers are reachable. Each manager connects to all others and sends eight
 * heartbeats per second. A peer is unreachable if the peer's heartbeats stop, or if the connection to the peer closes
 * and cannot be reopened.
 *
 * <p>This protocol replaces JGroups' group membership. Raft takes its members from the log and needs no agreement on
 * reachability, so there is no coordinator to lose and no views to merge after a partition.
 */
public final class HeartbeatProtocol extends Protocol {

    /** Receives peer events on network threads. Methods must not block. */
    public interface Listener {
        void onReachable(Address peer);

        void onUnreachable(Address peer);

        /** Called for each heartbeat received. */
        void onHeartbeat(Address peer, HeartbeatState heartbeat);

        /** Returns the state to send in this manager's heartbeats. */
        HeartbeatState localState();

        /** Returns this manager's log position. */
        RaftLogPosition position();

        /** Returns whether a manager may take part in Raft, according to the current state. */
        boolean isAllowed(String nodeId);
    }

    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatProtocol.class);
    private static final short PROTOCOL_ID = 701;

    static {
        ClassConfigurator.addProtocol(PROTOCOL_ID, HeartbeatProtocol.class);
        ClassConfigurator.add(HeartbeatHeader.MAGIC, HeartbeatHeader.class);
    }

    private static final long HEARTBEAT_MILLIS = 125;
    /** The default and the minimum. On hosts that pause, a system property raises the number. */
    private static final int MISSED_HEARTBEATS = 6;
    /** While all managers are connected, the address list is checked only once per this many heartbeats. */
    private static final int HEARTBEATS_PER_DIAL = 8;

    private final PeerTable peerTable;
    private final Set<String> loggedWarningKeys = ConcurrentHashMap.newKeySet();
    private final String self;
    private final PeerDialer dialer;
    private volatile Listener listener;
    private volatile RaftTcpTransport transport;
    private volatile IpAddress localEndpoint;
    private volatile boolean allConnected;
    private long ticks;
    private ScheduledExecutorService scheduler;

    /**
     * @param self this manager's node ID
     * @param knownManagers supplies the managers' addresses, each with its node ID, or with an empty string if the ID is
     *     unknown
     */
    public HeartbeatProtocol(String self, Supplier<Map<Endpoint, String>> knownManagers) {
        this.self = self;
        int missedHeartbeats = Math.max(MISSED_HEARTBEATS, Integer.getInteger("skep.raft.missed-heartbeats", 0));
        peerTable = new PeerTable(self, missedHeartbeats, this::onUnreachable);
        dialer = new PeerDialer(self, knownManagers, nodeId -> find(nodeId).isPresent(), this::sendHello);
    }

    /** Must be called before the channel connects. */
    public void setListener(Listener newListener) {
        listener = newListener;
    }

    void setTransport(RaftTcpTransport newTransport) {
        transport = newTransport;
    }

    /** Returns the addresses of the reachable peers by node ID. */
    public Map<String, Address> reachable() {
        return peerTable.reachable();
    }

    /** Returns the liveness of the reachable peers by node ID. */
    public Map<String, PeerLiveness> peerLiveness() {
        return peerTable.peerLiveness();
    }

    /** Returns the address of a reachable peer. */
    public Optional<Address> find(String nodeId) {
        return peerTable.find(nodeId);
    }

    /** Returns whether any reachable peer reports the given manager as reachable. */
    public boolean isReachableByOthers(String nodeId) {
        return peerTable.isReachableByOthers(nodeId);
    }

    public static String nodeId(Address address) {
        return Utils.extractRaftId(address);
    }

    @Override
    public Object down(Event event) {
        if (event.getType() == Event.DISCONNECT) {
            close();
        }
        Object result = down_prot.down(event);
        if (event.getType() == Event.CONNECT) {
            open();
        }
        return result;
    }

    private void open() {
        localEndpoint = (IpAddress) (PhysicalAddress) down_prot.down(new Event(Event.GET_PHYSICAL_ADDRESS, local_addr));
        dialer.open(transport, localEndpoint);
        scheduler = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "skep-raft-beat"));
        scheduler.scheduleWithFixedDelay(this::tick, 0, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void close() {
        if (scheduler != null) {
            scheduler.shutdownNow();
            dialer.close();
        }
    }

    @Override
    public void stop() {
        close();
    }

    /**
     * Waits for the threads. Called after the transport has stopped, because the threads may be blocked on the
     * transport's connections.
     */
    @Override
    public void destroy() {
        if (scheduler != null) {
            ThreadShutdown.await(scheduler);
            dialer.awaitTermination();
        }
    }

    private void tick() {
        runGuarded(this::sendHeartbeat);
        runGuarded(peerTable::countMissedHeartbeat);
        ticks++;
        if (!allConnected || ticks % HEARTBEATS_PER_DIAL == 0) {
            runGuarded(() -> allConnected = dialer.dialMissing());
        }
    }

    private static void runGuarded(Runnable step) {
        try {
            step.run();
        } catch (Throwable e) {
            // Catch errors too, such as a failure to start a thread, so that heartbeats continue.
            LOG.error("Unexpected error in the Raft heartbeat", e);
        }
    }

    /** Sends a heartbeat to all peers immediately. */
    public void sendHeartbeat() {
        HeartbeatHeader header = HeartbeatHeader.of(localEndpoint, listener.localState());
        byte[] report = report();
        Set<IpAddress> identifiedAddresses = new HashSet<>();
        for (RaftPeer peer : peerTable.all()) {
            send(peer.address(), header, report);
            identifiedAddresses.add(peer.route());
        }
        dialer.forEachUnidentified(identifiedAddresses, this::sendHello);
    }

    private void sendHello(IpAddress to) {
        send(to, HeartbeatHeader.hello(localEndpoint, to, listener.localState()));
    }

    private void send(Address to, HeartbeatHeader header) {
        send(to, header, report());
    }

    private void send(Address to, HeartbeatHeader header, byte[] report) {
        // Out of band, so that heartbeats do not queue behind slow messages.
        down_prot.down(new BytesMessage(to, report).putHeader(id, header).setFlag(Message.Flag.OOB));
    }

    private byte[] report() {
        Map<String, RaftLogPosition> positions = new HashMap<>(peerTable.positions(listener::isAllowed));
        positions.put(self, listener.position());
        return new PeerReport(reachable().keySet(), positions).toBytes();
    }

    private void onUnreachable(Address peer) {
        allConnected = false;
        listener.onUnreachable(peer);
    }

    /**
     * Reconnects after a connection has closed. A running manager accepts the connection immediately, so a refusal
     * means that the manager has stopped.
     */
    void onConnectionClosed(Address route) {
        for (RaftPeer peer : peerTable.all()) {
            if (peer.isReachable() && route.equals(peer.route()) && !transport.isConnected(route)) {
                peerTable.onConnectionClosed(peer);
                dialer.execute(() -> redial(peer));
            }
        }
    }

    private void redial(RaftPeer peer) {
        try {
            transport.dial(peer.route());
            sendHello(peer.route());
        } catch (ConnectException e) {
            peerTable.onConnectionRefused(peer);
        } catch (Exception e) {
            LOG.debug("Cannot connect to manager {}", peer.nodeId(), e);
        }
    }

    @Override
    public Object up(Message message) {
        HeartbeatHeader header = message.getHeader(id);
        if (header != null) {
            handleHeartbeat(message.src(), header, PeerReport.of(message));
            return null;
        }
        return acceptMessage(message) ? up_prot.up(message) : null;
    }

    @Override
    public void up(MessageBatch batch) {
        List<Message> messages = new ArrayList<>();
        batch.forEach(messages::add);
        messages.forEach(this::up);
    }

    /**
     * Drops messages from unknown or disallowed peers. Any other message counts as a heartbeat, because a large message
     * may have delayed the sender's heartbeats.
     */
    private boolean acceptMessage(Message message) {
        RaftPeer peer = peerTable.get(message.src());
        if (peer == null || !peer.isReachable() && !listener.isAllowed(peer.nodeId())) {
            return false;
        }
        peer.missedHeartbeats(0);
        markReachable(peer);
        return true;
    }

    /** Returns whether the peer was unreachable before. */
    private boolean markReachable(RaftPeer peer) {
        boolean becameReachable = peer.reachable(true);
        if (becameReachable) {
            LOG.info("Manager {} is reachable", peer.nodeId());
            listener.onReachable(peer.address());
        }
        return becameReachable;
    }

    private void handleHeartbeat(Address from, HeartbeatHeader header, PeerReport report) {
        String nodeId = nodeId(from);
        if (nodeId.equals(self)) {
            if (!from.equals(local_addr)) {
                warnOnce(nodeId, "Another daemon has this node's identity, at {}", header.sender());
            }
            return;
        }
        if (!header.state().isCompatibleWith(listener.localState())) {
            warnOnce(
                    nodeId,
                    "Ignoring manager {}: 'swarm init --force-new-cluster' put it in a different Raft cluster",
                    nodeId);
            removePeer(from, "it is not a member of this cluster");
            return;
        }
        if (!listener.isAllowed(nodeId)) {
            disconnect(nodeId, from);
            return;
        }
        Optional<RaftPeer> registered = peerTable.register(nodeId, from);
        if (registered.isEmpty()) {
            warnOnce(from.toString(), "Two daemons have the identity of manager {}; the later one is ignored", nodeId);
            return;
        }
        RaftPeer peer = registered.get();
        route(peer, header);
        peer.missedHeartbeats(0);
        peer.report(report);
        peerTable.mergePositions(report.positions());
        boolean becameReachable = markReachable(peer);
        if (header.dialedAddress() != null && !header.isReply()) {
            send(from, HeartbeatHeader.reply(localEndpoint, header.dialedAddress(), listener.localState()));
        } else if (becameReachable) {
            send(from, HeartbeatHeader.of(localEndpoint, listener.localState()));
        }
        listener.onHeartbeat(from, header.state());
    }

    /** Disconnects a peer that was removed or demoted after its TLS handshake. */
    private void disconnect(String nodeId, Address address) {
        RaftPeer peer = peerTable.get(address);
        if (peer != null) {
            removePeer(address, "it is no longer a manager of this swarm");
            transport.disconnect(peer.route());
        }
        LOG.debug("Node {} is not allowed to take part in Raft", nodeId);
    }

    private void removePeer(Address address, String reason) {
        RaftPeer peer = peerTable.get(address);
        if (peer != null) {
            peerTable.markUnreachable(peer, reason);
            peerTable.remove(peer);
        }
    }

    private void warnOnce(String key, String format, Object argument) {
        if (loggedWarningKeys.add(key)) {
            LOG.warn(format, argument);
        }
    }

    /**
     * Sets the IP address for sending to the peer, if the peer has none yet, or if its current address is disconnected
     * and the heartbeat's address is connected.
     */
    private void route(RaftPeer peer, HeartbeatHeader header) {
        IpAddress route = header.isReply() ? header.dialedAddress() : header.sender();
        boolean shouldSwitch =
                peer.route() == null || !transport.isConnected(peer.route()) && transport.isConnected(route);
        if (shouldSwitch && !route.equals(peer.route())) {
            peer.route(route);
            down_prot.down(new Event(Event.ADD_PHYSICAL_ADDRESS, new Tuple<>(peer.address(), route)));
        }
    }
}
