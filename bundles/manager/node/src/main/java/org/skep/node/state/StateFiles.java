package org.skep.node.state;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.DurableFile;
import org.skep.protocol.AccessFiles;

/** The swarm's files in the state directory, including the node record that identifies the swarm. */
public final class StateFiles {

    private static final String RAFT_DIR = "raft";
    private static final String OLD_RAFT_DIR = "raft.old";
    private static final String STORE_FILE = "store.db";
    private static final String EVENTS_FILE = "events.db";
    private static final String WORKER_DIR = "worker";
    private static final String FILES_DIR = "files";
    private static final String IMAGES_DIR = "images";
    private static final String LOG_ARCHIVE_DIR = "log-archive";

    private final Path directory;
    private final Path record;
    private final Path leavingRecordFile;

    public StateFiles(Path directory) {
        this.directory = directory;
        this.record = directory.resolve("node.json");
        this.leavingRecordFile = directory.resolve("node.json.leaving");
    }

    KeptStateFiles keptState() {
        return new KeptStateFiles(directory);
    }

    MachineFile machine() {
        return new MachineFile(directory.resolve("machine"));
    }

    /** Returns whether the node has a Raft log. */
    boolean hasLog() {
        return Files.exists(directory.resolve(RAFT_DIR));
    }

    Path recordFile() {
        return record;
    }

    /** @throws IOException if the file is unreadable or invalid */
    public Optional<NodeRecord> read() throws IOException {
        Optional<NodeRecord> interruptedLeave =
                read(leavingRecordFile).map(stored -> stored.withPhase(NodeRecord.Phase.LEAVING));
        return interruptedLeave.isPresent() ? interruptedLeave : read(record);
    }

    private static Optional<NodeRecord> read(Path file) throws IOException {
        try {
            return Optional.of(NodeRecordCodec.read(Files.readString(file)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Marks the node as leaving by renaming the record, which also works on a full disk. */
    public void markLeaving() throws IOException {
        if (Files.exists(record)) {
            DurableFile.rename(record, leavingRecordFile);
        }
    }

    /**
     * Renames a manager's image directory, so that neither leaving nor a later swarm deletes the images.
     *
     * @return the new directory; empty if the node has no manager state or no images
     */
    Optional<Path> keepImages(String nodeId) throws IOException {
        Path images = directory.resolve(IMAGES_DIR);
        if (findLeftover().isEmpty() || !Files.isDirectory(images)) {
            return Optional.empty();
        }
        try (DirectoryStream<Path> blobs = Files.newDirectoryStream(images)) {
            if (!blobs.iterator().hasNext()) {
                return Optional.empty();
            }
        }
        Path kept = directory.resolve(IMAGES_DIR + "-" + nodeId);
        DurableFile.rename(images, kept);
        return Optional.of(kept);
    }

    /** Replaces the record atomically. */
    public void write(NodeRecord value) throws IOException {
        DurableFile.write(record, NodeRecordCodec.write(value).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Finds swarm state that exists without a node record. Such state is not deleted automatically, because it may be
     * the only copy.
     */
    Optional<Path> findLeftover() {
        return List.of(RAFT_DIR, STORE_FILE).stream()
                .map(directory::resolve)
                .filter(Files::exists)
                .findFirst();
    }

    /**
     * Deletes the manager state, so that a later promotion starts empty. After a crash, the Raft log is either complete
     * or absent. The store is deleted first, because it must never be ahead of the log.
     */
    void wipeManager() throws IOException {
        wipeStore();
        Files.deleteIfExists(directory.resolve(EVENTS_FILE));
        DirectoryTree.delete(directory.resolve(FILES_DIR));
        Path raftDirectory = directory.resolve(RAFT_DIR);
        Path oldRaftDirectory = directory.resolve(OLD_RAFT_DIR);
        DirectoryTree.delete(oldRaftDirectory);
        if (Files.exists(raftDirectory)) {
            DurableFile.rename(raftDirectory, oldRaftDirectory);
        }
        DirectoryTree.delete(oldRaftDirectory);
    }

    private void wipeStore() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, STORE_FILE + "*")) {
            for (Path file : files) {
                DirectoryTree.delete(file);
            }
        }
        DurableFile.syncDirectory(directory);
    }

    /**
     * Deletes all swarm state. The record is deleted last, so that the next start can finish an interrupted deletion.
     */
    void wipe() throws IOException {
        wipeManager();
        // A demotion keeps the images, because a forced demotion may leave the other managers without a copy.
        DirectoryTree.delete(directory.resolve(IMAGES_DIR));
        DirectoryTree.delete(directory.resolve(WORKER_DIR));
        DirectoryTree.delete(directory.resolve(LOG_ARCHIVE_DIR));
        Files.deleteIfExists(new AccessFiles(directory).swarmFile());
        keptState().unmark();
        Files.deleteIfExists(machine().file());
        Files.deleteIfExists(record);
        Files.deleteIfExists(leavingRecordFile);
        DurableFile.syncDirectory(directory);
    }
}
