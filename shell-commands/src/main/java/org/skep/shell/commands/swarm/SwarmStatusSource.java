package org.skep.shell.commands.swarm;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.StatusSource;
import org.skep.control.Control;
import org.skep.control.ManagerSummary;
import org.skep.control.SwarmLifecycle;
import org.skep.protocol.control.Managers;
import org.skep.shell.feature.NodeKindSource;

/** Describes this node and the managers for the shell's banner and status line, and for remote clients. */
@Component
public final class SwarmStatusSource implements StatusSource, NodeKindSource {

    private final SwarmLifecycle swarm;
    private final Control control;

    @Activate
    public SwarmStatusSource(@Reference SwarmLifecycle swarm, @Reference Control control) {
        this.swarm = swarm;
        this.control = control;
    }

    @Override
    public boolean stackScoped() {
        return true;
    }

    @Override
    public List<String> banner() {
        SwarmLifecycle.Status status = swarm.membership();
        String node = "Skep on " + status.hostname();
        if (status.state() == SwarmLifecycle.State.INACTIVE) {
            return List.of(node + ", which is not in a swarm. Run \"swarm init\" or \"swarm join\".");
        }
        if (status.state() == SwarmLifecycle.State.LOCKED
                || status.state() == SwarmLifecycle.State.ERROR
                || !status.manager()) {
            return List.of(node + ".");
        }
        return List.of(
                node
                        + (status.leader() ? " (leader). " : " (manager). ")
                        + ManagerSummary.of(control.clusters().managers()),
                "Run \"overview\" to see the nodes, the services and their problems.");
    }

    @Override
    public List<String> warnings() {
        SwarmLifecycle.Status status = swarm.membership();
        return switch (status.state()) {
            case INACTIVE -> List.of();
            case LOCKED -> List.of("this manager is locked: run \"swarm unlock\"");
            case ERROR -> List.of("this node has failed: see \"info\"");
            // A manager without a quorum is pending.
            case ACTIVE, PENDING -> status.manager() ? quorum(control.clusters().managers()) : List.of(worker(status));
        };
    }

    @Override
    public Kind kind() {
        SwarmLifecycle.Status status = swarm.membership();
        if (!status.manager() && status.state() != SwarmLifecycle.State.LOCKED) {
            return Kind.OTHER;
        }
        return status.state() == SwarmLifecycle.State.ACTIVE ? Kind.MANAGER : Kind.IMPAIRED_MANAGER;
    }

    private static String worker(SwarmLifecycle.Status status) {
        return status.state() == SwarmLifecycle.State.PENDING
                ? "this node is not connected to a manager"
                : "this node is a worker; most commands require a manager"
                        + status.managers().stream()
                                .findFirst()
                                .map(manager -> ", such as " + manager.host())
                                .orElse("");
    }

    private static List<String> quorum(Managers managers) {
        if (managers.getLostQuorum()) {
            return List.of("the quorum is lost: see \"doctor\"");
        }
        long unreachable = ManagerSummary.unreachable(managers);
        return unreachable == 0
                ? List.of()
                : List.of(unreachable + (unreachable == 1 ? " manager is" : " managers are") + " unreachable");
    }
}
