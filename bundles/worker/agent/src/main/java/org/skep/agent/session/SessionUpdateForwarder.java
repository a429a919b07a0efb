package org.skep.agent.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.KnownManagers.Manager;
import org.skep.daemon.NodeFacts;
import org.skep.protocol.Certificate;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.NodeRole;
import org.skep.protocol.Peer;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.WeightedPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extracts two things from each session message: the manager list for {@link KnownManagers}, and this node's role and
 * certificate status for the {@link NodeFacts} listener. Thread-safe.
 */
public final class SessionUpdateForwarder {

    private static final Logger LOG = LoggerFactory.getLogger(SessionUpdateForwarder.class);

    private volatile Optional<KnownManagers> managers = Optional.empty();
    private volatile Optional<NodeFacts> listener = Optional.empty();
    private volatile Optional<Update> lastUpdate = Optional.empty();

    private record Update(SessionMessage message, boolean authoritative) {}

    public void set(KnownManagers value) {
        managers = Optional.of(value);
        lastUpdate.ifPresent(this::forward);
    }

    public void unset(KnownManagers value) {
        managers = managers.filter(present -> present != value);
    }

    public void set(NodeFacts value) {
        listener = Optional.of(value);
        lastUpdate.ifPresent(this::forward);
    }

    public void unset(NodeFacts value) {
        listener = listener.filter(present -> present != value);
    }

    /** @param authoritative whether the session has lasted for {@link ManagerSession#AUTHORITATIVE_AFTER} */
    public void onMessage(SessionMessage message, boolean authoritative) {
        Update update = new Update(message, authoritative);
        lastUpdate = Optional.of(update);
        forward(update);
    }

    private void forward(Update update) {
        SessionMessage message = update.message();
        Certificate certificate = message.getNode().getCertificate();
        IssuanceStatus.State issuanceState = certificate.getStatus().getState();
        managers.ifPresent(present -> present.update(managersOf(message)));
        listener.ifPresent(present -> present.onUpdate(new NodeFacts.Facts(
                message.getNode().getMeta().getVersion().getIndex(),
                update.authoritative(),
                message.getNode().getRole() == NodeRole.NODE_ROLE_MANAGER,
                certificate.getRole() == NodeRole.NODE_ROLE_MANAGER && issuanceState == IssuanceStatus.State.ISSUED,
                issuanceState == IssuanceStatus.State.ROTATE,
                message.getRootCA().toByteArray())));
    }

    private static List<Manager> managersOf(SessionMessage message) {
        List<Manager> found = new ArrayList<>();
        for (WeightedPeer weighted : message.getManagersList()) {
            Peer peer = weighted.getPeer();
            try {
                if (!peer.getAddr().isEmpty()) {
                    found.add(new Manager(peer.getNodeId(), Endpoint.parse(peer.getAddr(), Endpoint.MANAGER_PORT)));
                }
            } catch (SkepException e) {
                LOG.warn("manager {}: {}", peer.getNodeId(), e.line());
            }
        }
        return found;
    }
}
