package org.skep.raft.internal;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.stack.Protocol;
import org.skep.raft.core.PeerLiveness;
import org.skep.raft.core.RaftMessage;
import org.skep.raft.net.HeartbeatProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The JGroups protocol that carries Raft messages. */
public final class RaftProtocol extends Protocol implements RaftDriver.Network {

    private static final Logger LOG = LoggerFactory.getLogger(RaftProtocol.class);
    private static final short PROTOCOL_ID = 700;

    static {
        ClassConfigurator.addProtocol(PROTOCOL_ID, RaftProtocol.class);
        ClassConfigurator.add(RaftMessageHeader.MAGIC, RaftMessageHeader.class);
    }

    private final RaftMessageCodec codec = new RaftMessageCodec(PROTOCOL_ID);
    private final AtomicBoolean loggedUnknownMessage = new AtomicBoolean();
    private final String nodeId;
    private final HeartbeatProtocol peers;
    private volatile BiConsumer<String, RaftMessage> receiver = (from, message) -> {};

    RaftProtocol(String nodeId, HeartbeatProtocol peers) {
        this.nodeId = nodeId;
        this.peers = peers;
    }

    /** @param newReceiver receives messages on network threads */
    void setReceiver(BiConsumer<String, RaftMessage> newReceiver) {
        receiver = newReceiver;
    }

    @Override
    public void init() throws Exception {
        super.init();
        getProtocolStack().getChannel().addAddressGenerator(() -> EntryEncoding.address(nodeId));
    }

    @Override
    public Map<String, PeerLiveness> reachablePeers() {
        return peers.peerLiveness();
    }

    @Override
    public void sendHeartbeat() {
        peers.sendHeartbeat();
    }

    @Override
    public void send(String to, RaftMessage message) {
        peers.find(to).ifPresent(address -> down_prot.down(codec.encode(local_addr, address, message)));
    }

    @Override
    public Object up(org.jgroups.Message message) {
        String from = HeartbeatProtocol.nodeId(message.src());
        Optional<RaftMessage> decoded = codec.decode(message);
        if (decoded.isPresent()) {
            receiver.accept(from, decoded.get());
        } else if (loggedUnknownMessage.compareAndSet(false, true)) {
            LOG.info(
                    "Ignoring a message of an unknown type from manager {}, which probably runs a newer version", from);
        }
        return null;
    }
}
