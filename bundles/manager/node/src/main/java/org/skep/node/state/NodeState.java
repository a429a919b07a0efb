package org.skep.node.state;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.daemon.ManagerStart;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the node's record in memory and writes it to disk. Thread-safe. */
public final class NodeState {

    private static final Logger LOG = LoggerFactory.getLogger(NodeState.class);

    private final StateFiles files;
    private volatile NodeRecord record;
    private volatile boolean steppingDown;
    private volatile String error = "";
    private volatile String hint = "";

    public NodeState(StateFiles files) {
        this.files = files;
        steppingDown = files.keptState().isMarked();
        try {
            record = files.read().orElse(null);
        } catch (IOException e) {
            markDamaged(e);
        }
        if (member().isPresent()) {
            try {
                files.machine().createIfMissing();
            } catch (IOException e) {
                LOG.warn("Cannot write {}: {}", files.machine().file(), IoReasons.of(e));
            }
        }
    }

    /** Returns whether the state directory is on another machine than when the node joined, or was last forced. */
    public boolean isClone() {
        try {
            return files.machine().namesAnotherMachine();
        } catch (IOException e) {
            throw SkepException.resource(
                    "STATE_UNREADABLE",
                    "cannot read " + files.machine().file() + ": " + IoReasons.of(e),
                    "check the permissions of the state directory",
                    e);
        }
    }

    /** Returns empty unless the node is in a swarm, or is joining or leaving one. */
    public Optional<NodeRecord> record() {
        return Optional.ofNullable(record);
    }

    /** Returns the record if the node is a full member of a swarm. */
    public Optional<NodeRecord> member() {
        return record().filter(current -> current.isInPhase(NodeRecord.Phase.MEMBER));
    }

    /** Returns the reason why the stored state is unusable, or an empty string. */
    public String error() {
        return error;
    }

    /** Returns the hint for repairing the stored state, or an empty string. */
    public String errorHint() {
        return error.isEmpty() ? "" : hint;
    }

    public void markDamaged(IOException e) {
        LOG.error("The state directory cannot be used", e);
        Path file = e instanceof FileSystemException fileError && fileError.getFile() != null
                ? Path.of(fileError.getFile())
                : files.recordFile();
        hint = "repair or move the file, and restart the daemon";
        error = "cannot use " + file + ": " + IoReasons.of(e);
    }

    public void markDamaged(SkepException e) {
        LOG.error("The state of this node cannot be used: {}", e.line());
        hint =
                "restore the damaged files and restart the daemon, or discard this node's swarm state with \"swarm leave --force\"";
        error = e.line();
    }

    /** @throws SkepException {@code STATE_DAMAGED} */
    public void checkUsable() {
        if (!error.isEmpty()) {
            throw SkepException.resource("STATE_DAMAGED", error, hint, null);
        }
    }

    /** @throws SkepException {@code STATE_LEFTOVER} if swarm state exists without a record */
    public void checkNoLeftoverState() {
        files.findLeftover().ifPresent(path -> {
            throw SkepException.state(
                    "STATE_LEFTOVER",
                    path + " belongs to a swarm, but " + files.recordFile()
                            + ", which identifies the swarm, is missing",
                    "restore that file, or move " + path.getFileName() + " away");
        });
    }

    /** @throws SkepException {@code STATE_UNWRITABLE}, in which case the record is unchanged */
    public synchronized void write(NodeRecord next) {
        try {
            if (record == null || next.start() == ManagerStart.FORCE_NEW_CLUSTER) {
                files.machine().write();
            }
            files.write(next);
            record = next;
        } catch (IOException e) {
            throw SkepException.resource(
                    "STATE_UNWRITABLE",
                    "cannot write " + files.recordFile() + ": " + IoReasons.of(e),
                    "free disk space, or check the permissions of the state directory",
                    e);
        }
    }

    /** Updates a member's record. If the write fails, the error is logged and the change is kept in memory. */
    public synchronized void update(UnaryOperator<NodeRecord> change) {
        member().ifPresent(current -> {
            NodeRecord next = change.apply(current);
            if (next.equals(current)) {
                return;
            }
            try {
                write(next);
            } catch (SkepException e) {
                LOG.warn("{}", e.line());
                record = next;
            }
        });
    }

    /** See {@link StateFiles#keepImages}. */
    public Optional<Path> keepImages(String nodeId) throws IOException {
        return files.keepImages(nodeId);
    }

    public synchronized void markLeaving() throws IOException {
        files.markLeaving();
        record = record.withPhase(NodeRecord.Phase.LEAVING);
    }

    public KeptStateFiles keptState() {
        return files.keptState();
    }

    /** Returns whether this node was a manager of a swarm that was replaced, and has no worker certificate yet. */
    public boolean isSteppingDown() {
        return steppingDown;
    }

    /** Keeps the manager stopped from now on, even if the marker cannot be written yet. */
    public void beginStepDown() {
        steppingDown = true;
        try {
            files.keptState().mark();
        } catch (IOException e) {
            LOG.warn("Cannot record that this manager steps down: {}", IoReasons.of(e));
        }
    }

    public void endStepDown() throws IOException {
        files.keptState().unmark();
        steppingDown = false;
    }

    public boolean hasManagerState() {
        return files.hasLog();
    }

    /** Deletes the node's manager state. */
    public void wipeManager() throws IOException {
        files.wipeManager();
    }

    /** Deletes all swarm state. */
    public synchronized void wipe() throws IOException {
        files.wipe();
        record = null;
        steppingDown = false;
        error = "";
    }
}
