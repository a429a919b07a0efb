package org.skep.node;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.node.NodeCredentials;
import org.skep.control.SwarmLifecycle;

/** Checks that this node can take part in its swarm, and that its certificate is renewed in time. */
@Component
public final class MembershipCheck implements HostCheck {

    private final SwarmLifecycle swarm;
    private final NodeCredentials credentials;

    /** @param credentials null outside a swarm, and while the node is locked */
    @Activate
    public MembershipCheck(
            @Reference SwarmLifecycle swarm,
            @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
                    NodeCredentials credentials) {
        this.swarm = swarm;
        this.credentials = credentials;
    }

    @Override
    public String name() {
        return "membership";
    }

    @Override
    public List<Finding> run() {
        SwarmLifecycle.Status status = swarm.membership();
        String effect = "The node takes no part in the swarm.";
        List<Finding> findings = new ArrayList<>();
        if (status.state() == SwarmLifecycle.State.LOCKED) {
            findings.add(Finding.error("the manager is locked", effect, "Run \"swarm unlock\"."));
        } else if (!status.error().isEmpty()) {
            findings.add(Finding.error(
                    status.error(), effect, status.remedy().isEmpty() ? "See \"node logs self\"." : status.remedy()));
        }
        if (!status.warning().isEmpty()) {
            findings.add(Finding.warning(
                    status.warning(),
                    "Nodes can lose their connections to the managers.",
                    "See \"info\" on the node."));
        }
        if (credentials != null) {
            checkCertificate(credentials.chain().get(0), Instant.now()).ifPresent(findings::add);
        }
        return findings;
    }

    /** A node renews its certificate after at most 80% of the certificate's lifetime. */
    private static Optional<Finding> checkCertificate(X509Certificate certificate, Instant now) {
        Instant expiry = certificate.getNotAfter().toInstant();
        Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), expiry);
        return Optional.of(Finding.warning(
                        "the node's certificate was not renewed, and is valid only until " + expiry,
                        "After that time, the node must join the swarm again.",
                        "Check the host's clock, and see \"node logs NODE\" for the cause."))
                .filter(finding -> now.isAfter(expiry.minus(lifetime.dividedBy(10))));
    }
}
