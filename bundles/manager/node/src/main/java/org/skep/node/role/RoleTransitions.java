package org.skep.node.role;

import java.io.IOException;
import java.util.Arrays;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.daemon.NodeFacts.Facts;
import org.skep.node.address.AddressResolver;
import org.skep.node.address.ManagerPortCheck;
import org.skep.node.lifecycle.LocalRoleController;
import org.skep.node.lifecycle.NodeLifecycle;
import org.skep.node.split.ManagerStepDown;
import org.skep.node.state.AddressConfig;

/** Promotes and demotes this node. The worker components keep running, so tasks are not affected. */
public final class RoleTransitions implements LocalRoleController.Transitions {

    private final NodeLifecycle lifecycle;
    private final AddressResolver addressResolver;
    private final ManagerPortCheck portCheck;

    private final ManagerStepDown stepDown;
    private byte[] trustedRoots = {};

    public RoleTransitions(
            NodeLifecycle lifecycle,
            AddressResolver addressResolver,
            ManagerPortCheck portCheck,
            ManagerStepDown stepDown) {
        this.lifecycle = lifecycle;
        this.addressResolver = addressResolver;
        this.portCheck = portCheck;
        this.stepDown = stepDown;
    }

    /** Also returns true if the node is not in a swarm, because there is no role to change. */
    @Override
    public boolean hasRole(boolean manager) {
        return lifecycle.state().member().isEmpty()
                || lifecycle.isManager() == manager && lifecycle.conditions().isManagerActive() == manager;
    }

    @Override
    public void applyTrust(Facts update) {
        runLocked(() -> {
            if (update.roots().length > 0 && !Arrays.equals(trustedRoots, update.roots())) {
                lifecycle.keys().trust(update.roots());
                trustedRoots = update.roots().clone();
            }
            if (update.renew()) {
                lifecycle.keys().renewSoon();
            }
        });
    }

    @Override
    public void promote(LocalRoleController.CancellableRunner runner) {
        runLocked(() -> {
            stepDown.finish();
            if (lifecycle.state().isSteppingDown()) {
                throw SkepException.state(
                        "SUPERSEDED",
                        "this manager has stepped down, because its swarm was replaced",
                        "the node becomes a worker when it reaches the new managers");
            }
            // Skip the port check if the manager components are running, because they hold the ports themselves.
            if (!lifecycle.conditions().isManagerActive()) {
                AddressConfig config = lifecycle.requireMember().addresses();
                portCheck.check(addressResolver.resolve(config).listen());
            }
            // Renew even with a manager certificate: the node may have crashed before it fetched the unlock key.
            if (!runner.run(() -> lifecycle.keys().renew(true))) {
                return;
            }
            lifecycle.conditions().activateManager();
            lifecycle.syncLeadership();
        });
    }

    @Override
    public void demote(LocalRoleController.CancellableRunner runner) {
        runLocked(() -> {
            if (!runner.run(stepDown::prepareDemotion)) {
                return;
            }
            lifecycle.conditions().deactivateManager();
            try {
                lifecycle.state().wipeManager();
            } catch (IOException e) {
                throw SkepException.resource(
                        "STATE_UNWRITABLE",
                        "cannot delete the manager's state: " + IoReasons.of(e),
                        "check the permissions of the state directory",
                        e);
            }
            runner.run(() -> lifecycle.keys().renew(false));
            stepDown.finish();
        });
    }

    @Override
    public void renew() {
        runLocked(() -> lifecycle.keys().renewSoon());
    }

    @Override
    public void reportError(String line) {
        lifecycle.conditions().setRoleChangeError(line);
    }

    /** Runs the step under the membership lock, and only if the node is still a member. */
    private void runLocked(Runnable step) {
        lifecycle.membershipLock().lock();
        try {
            if (lifecycle.state().member().isPresent()) {
                step.run();
            }
        } finally {
            lifecycle.membershipLock().unlock();
        }
    }
}
