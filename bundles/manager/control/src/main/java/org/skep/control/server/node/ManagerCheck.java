package org.skep.control.server.node;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Names;
import org.skep.store.Consensus;
import org.skep.store.Quorum;
import org.skep.store.View;

/** Checks the number of managers and their quorum. */
@Component
public final class ManagerCheck implements SwarmCheck {

    private static final int MAX_MANAGERS = 7;

    private final ManagerStore store;

    @Activate
    public ManagerCheck(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "managers";
    }

    @Override
    public List<Finding> run() {
        return store.consensus()
                .map(consensus -> check(consensus.status(), store.localView()))
                .orElse(List.of(Finding.error(
                        "Raft is not running on this manager",
                        "The manager does not count toward the quorum, and the other managers were not checked.",
                        "See \"bundle diag\" and \"node logs self\".")));
    }

    static List<Finding> check(Consensus.Status status, View view) {
        Quorum quorum = Quorum.of(status);
        List<Finding> findings = new ArrayList<>();
        if (!quorum.holds()) {
            findings.add(Finding.error(
                    "the quorum is lost: " + quorum.reachable() + " of " + quorum.voters() + " managers are reachable",
                    "Tasks keep running, but nothing can be changed, and failed tasks are not replaced.",
                    "Start the other managers. If they are lost permanently, run \"swarm init --force-new-cluster\"."));
        }
        for (Consensus.Member member : status.members()) {
            if (member.voter() && !member.reachable() && !member.nodeId().equals(status.self())) {
                findings.add(Finding.error(
                                "the manager is unreachable",
                                "The manager does not count toward the quorum.",
                                "Start skepd on the host, and open its swarm port (2377/tcp) to the other nodes.")
                        .on(view.nodes().get(member.nodeId()).map(Names::of).orElse(member.nodeId())));
            }
        }
        int managers = quorum.voters();
        if (managers % 2 == 0 || managers > MAX_MANAGERS) {
            findings.add(Finding.warning(
                    "the swarm has " + managers + " managers",
                    managers > MAX_MANAGERS
                            ? "Each change is slower than with fewer managers."
                            : "The swarm tolerates no more failures than with " + (managers - 1) + ".",
                    "Use 3, 5 or 7 managers: run \"node promote\" or \"node demote\"."));
        } else if (managers == 1 && view.nodes().size() >= 3) {
            findings.add(Finding.warning(
                    "the swarm has only one manager",
                    "If that host fails, nothing can be changed, and failed tasks are not replaced.",
                    "Run \"node promote\" for two more nodes."));
        }
        return findings;
    }
}
