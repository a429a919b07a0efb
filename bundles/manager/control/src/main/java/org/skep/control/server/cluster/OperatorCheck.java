package org.skep.control.server.cluster;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.access.UserRole;
import org.skep.store.View;

/** Finds the operators of a swarm from before version 0.8.0, whose admins have not chosen whether to restrict them. */
@Component
public final class OperatorCheck implements SwarmCheck {

    private final ManagerStore store;

    @Activate
    public OperatorCheck(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "operators";
    }

    @Override
    public List<Finding> run() {
        return check(store.localView());
    }

    static List<Finding> check(View view) {
        return view
                .cluster()
                .filter(cluster -> !cluster.getSpec().hasRestrictOperators())
                .filter(cluster -> Stream.concat(
                                cluster.getAccess().getUsersList().stream(),
                                view.nodes().all().stream()
                                        .flatMap(node -> node.getDescription().getLocalUsersList().stream()))
                        .anyMatch(user -> user.getRole() == UserRole.USER_ROLE_OPERATOR))
                .map(_ -> Finding.warning(
                        "operators are not restricted",
                        "An operator can become root on every host, for example with a bind mount of /.",
                        "Run \"swarm update --restrict-operators\", or add \"=false\" to keep their access."))
                .stream()
                .toList();
    }
}
