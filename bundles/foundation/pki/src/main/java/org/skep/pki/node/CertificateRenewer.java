package org.skep.pki.node;

import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.daemon.Endpoint;
import org.skep.protocol.IssueNodeCertificateRequest;

/** Requests a node's next certificate from the managers. */
final class CertificateRenewer {

    private final CaClientFactory clients;
    private final Supplier<Optional<CaClient>> localClientSupplier;
    private final Supplier<List<Endpoint>> managers;
    private final Clock clock;
    private final RetrySleeper sleeper;
    private final Random random;

    /**
     * @param localClientSupplier supplies the in-process CA client if this node is the leader; that client also works with an expired
     *     certificate
     * @param managers supplies the managers to try
     * @param random shuffles the managers, so that nodes do not all use or wait for the same manager
     */
    CertificateRenewer(
            CaClientFactory clients,
            Supplier<Optional<CaClient>> localClientSupplier,
            Supplier<List<Endpoint>> managers,
            Clock clock,
            RetrySleeper sleeper,
            Random random) {
        this.clients = clients;
        this.localClientSupplier = localClientSupplier;
        this.managers = managers;
        this.clock = clock;
        this.sleeper = sleeper;
        this.random = random;
    }

    /**
     * Tries each manager once, until one succeeds.
     *
     * @param workerOnly requests a worker certificate regardless of the node's role; older managers ignore it
     * @return a credential with the node's current role
     */
    NodeCredential renew(NodeCredential current, boolean workerOnly) throws InterruptedException {
        IssueNodeCertificateRequest request = IssueNodeCertificateRequest.newBuilder()
                .setWorkerOnly(workerOnly)
                .build();
        CertificateRequester requester = new CertificateRequester(clock, sleeper);
        Optional<CaClient> localClient = localClientSupplier.get();
        if (localClient.isPresent()) {
            return requestFrom(localClient.get(), requester, request, current);
        }
        return withAnyManager(manager -> {
            try (CaClient client = clients.connect(current, manager)) {
                return requestFrom(client, requester, request, current);
            }
        });
    }

    /** Fetches the current unlock key. */
    NodeEnrollment.AutolockState fetchAutolock(NodeCredential managerCredential) throws InterruptedException {
        NodeEnrollment enrollment = new NodeEnrollment(clients, clock, sleeper);
        return withAnyManager(address -> enrollment.fetchAutolock(managerCredential, address));
    }

    private static NodeCredential requestFrom(
            CaClient client,
            CertificateRequester requester,
            IssueNodeCertificateRequest request,
            NodeCredential current)
            throws InterruptedException {
        NodeCredential next = requester.requestFrom(client, request, current.roots());
        NodeIdentity identity = next.identity();
        if (!identity.nodeId().equals(current.identity().nodeId())
                || !identity.clusterId().equals(current.identity().clusterId())) {
            throw SkepException.external(
                    "CERTIFICATE_REFUSED", "the managers issued a certificate for a different node", "", null);
        }
        return next;
    }

    private interface ManagerCall<T> {
        T call(Endpoint manager) throws InterruptedException;
    }

    private <T> T withAnyManager(ManagerCall<T> call) throws InterruptedException {
        SkepException failure =
                SkepException.external(ErrorCodes.UNREACHABLE, "this node has no manager addresses", "", null);
        List<Endpoint> shuffled = new ArrayList<>(managers.get());
        Collections.shuffle(shuffled, random);
        for (Endpoint manager : shuffled) {
            try {
                return call.call(manager);
            } catch (SkepException e) {
                failure = e;
            }
        }
        throw failure;
    }
}
