package org.skep.node.split;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.skep.backup.file.Backup;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.ManagerStart;
import org.skep.node.lifecycle.ManagerServices;
import org.skep.node.lifecycle.NodeLifecycle;
import org.skep.node.state.KeptStateFiles;
import org.skep.node.state.NodeState;
import org.skep.protocol.generation.KeptState;
import org.skep.rpc.Connections;
import org.skep.store.StoredLog;
import org.skep.store.View;
import org.skep.store.generation.Generation;
import org.skep.store.inventory.Inventory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the role of a manager whose swarm was replaced. The steps are: write the marker, stop the manager, keep its state
 * in a backup file, and delete the state. The marker keeps the manager stopped after a crash, and {@link #finish}
 * continues. Callers must hold the membership lock.
 */
public final class ManagerStepDown {

    private static final Logger LOG = LoggerFactory.getLogger(ManagerStepDown.class);

    private final NodeConfig config;
    private final NodeLifecycle lifecycle;
    private final NodeState state;
    private final KeptStateFiles files;
    private final ManagerServices services;
    private final GenerationClient client;
    private final Supplier<StoredLog> storedLog;

    /** Both suppliers return null while the service is missing. */
    public ManagerStepDown(
            NodeConfig config,
            NodeLifecycle lifecycle,
            ManagerServices services,
            Supplier<Connections> connections,
            Supplier<StoredLog> storedLog) {
        this.config = config;
        this.lifecycle = lifecycle;
        this.state = lifecycle.state();
        this.files = state.keptState();
        this.services = services;
        this.client = new GenerationClient(connections);
        this.storedLog = storedLog;
    }

    /** Stops the manager if the generation supersedes the manager's generation. */
    void stopIfSuperseded(Generation later) {
        if (services.generation().filter(later::supersedes).isPresent()) {
            stop();
        }
    }

    private void stop() {
        LOG.warn("This manager steps down, because 'swarm init --force-new-cluster' or a restore replaced its swarm");
        state.beginStepDown();
        lifecycle.conditions().deactivateManager();
    }

    /**
     * Keeps this manager's state if its demotion comes from another generation, which may lack some of the state.
     *
     * @throws SkepException if the state must not be deleted yet
     */
    public void prepareDemotion() throws InterruptedException {
        if (lifecycle.conditions().isManagerActive()) {
            Generation own = services.generation().orElseThrow(() -> cannotCompare("Raft has not started"));
            Generation other = own.equals(Generation.NONE) ? own : queryOtherManager();
            if (own.supersedes(other)) {
                throw SkepException.state(
                        "SUPERSEDED",
                        "the demotion comes from managers that 'swarm init --force-new-cluster' has replaced",
                        "");
            }
            if (!other.equals(own) && !other.equals(Generation.NONE)) {
                stop();
            }
        }
        finish();
    }

    /** The session message with the demotion has just replaced the known managers with the sender's side. */
    private Generation queryOtherManager() throws InterruptedException {
        String self = lifecycle.requireMember().nodeId();
        Set<Endpoint> others = lifecycle.knownManagers().all().stream()
                .filter(manager -> !manager.nodeId().equals(self))
                .map(KnownManagers.Manager::address)
                .collect(Collectors.toSet());
        return client.query(others, KeptState.getDefaultInstance(), /* limit= */ 1).values().stream()
                .findAny()
                .orElseThrow(() -> cannotCompare("no other manager responds"))
                .generation();
    }

    private static SkepException cannotCompare(String cause) {
        return SkepException.state(
                ErrorCodes.UNREACHABLE,
                "cannot check that the other managers have this manager's state: " + cause,
                "the node keeps trying");
    }

    /** Completes the steps that remain, if any. */
    public void finish() {
        if (!state.isSteppingDown() || lifecycle.keys().identity().isEmpty()) {
            return;
        }
        try {
            if (!lifecycle.isManager()) {
                state.endStepDown();
                return;
            }
            if (state.hasManagerState()) {
                keepState();
                // An unfinished force-new-cluster must not continue after a later promotion.
                state.write(lifecycle.requireMember().withStart(ManagerStart.JOIN));
                state.wipeManager();
            }
        } catch (IOException e) {
            throw SkepException.resource(
                    "STATE_UNWRITABLE",
                    "cannot keep the state of this superseded manager in " + files.directory() + ": " + IoReasons.of(e),
                    "free disk space, or check the permissions of the state directory; the node keeps trying",
                    e);
        }
    }

    private void keepState() throws IOException {
        if (!files.isMarked()) {
            files.mark();
        }
        // The store can lack acknowledged changes after a restart, so read the log.
        StoredLog log = Optional.ofNullable(storedLog.get())
                .orElseThrow(() -> SkepException.state(
                        "STATE_UNREADABLE",
                        "cannot keep the state of this superseded manager: the bundle org.skep.raft is not active",
                        "see \"bundle diag\""));
        View objects = Inventory.replay(log);
        if (objects.cluster().isPresent()) {
            Path file = files.write(
                    new Backup(Inventory.lastChange(objects), config.hostname(), config.version(), objects));
            LOG.warn("Kept the state of this manager in {}, which 'swarm restore' can read", file);
        }
    }
}
