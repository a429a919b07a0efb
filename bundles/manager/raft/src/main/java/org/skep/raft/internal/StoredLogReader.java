package org.skep.raft.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.node.NodeConfig;
import org.skep.daemon.StateCipher;
import org.skep.raft.core.RaftSnapshot;
import org.skep.raft.log.EntryLog;
import org.skep.raft.log.StoredSnapshot;
import org.skep.store.StateMachine;
import org.skep.store.StoredLog;

/** Reads the log of a manager whose Raft member has stopped. */
@Component
public final class StoredLogReader implements StoredLog {

    private final Path directory;
    private final StateCipher cipher;

    @Activate
    public StoredLogReader(@Reference NodeConfig config, @Reference StateCipher cipher) {
        this(config.stateDir(), cipher);
    }

    StoredLogReader(Path stateDir, StateCipher cipher) {
        this.directory = stateDir.resolve("raft");
        this.cipher = cipher;
    }

    @Override
    public void replay(StateMachine target) throws IOException {
        try (EntryLog log = EntryLog.open(directory, /* appliedIndex= */ 0, cipher)) {
            AppliedState state = new AppliedState(target);
            DiskRaftStorage disk = DiskRaftStorage.open(log, state);
            for (long index = disk.snapshotIndex() + 1; index <= disk.lastIndex(); index++) {
                state.apply(index, disk.get(index));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public Optional<Snapshot> snapshotAfter(long index) throws IOException {
        Optional<StoredSnapshot> newer = StoredSnapshot.read(directory, cipher).filter(found -> found.index() > index);
        if (newer.isEmpty()) {
            return Optional.empty();
        }
        StoredSnapshot found = newer.get();
        return Optional.of(AppliedState.stateOf(
                new RaftSnapshot(found.index(), found.term(), found.content().size(), found.content()::read)));
    }
}
