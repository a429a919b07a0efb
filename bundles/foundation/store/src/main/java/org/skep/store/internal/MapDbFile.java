package org.skep.store.internal;

import com.google.protobuf.Message;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;
import org.skep.daemon.StateCipher;
import org.skep.protocol.store.ChangeAction;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.store.SnapshotHeader;
import org.skep.store.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the applied state in a MapDB file. The objects and the index of the last entry are written in one MapDB
 * transaction.
 *
 * <p>MapDB 3.1 does not replay its write-ahead log when opening a file, so a crash during a commit can leave a partial write.
 * The file therefore has a digest of all objects. If the digest does not match, the file is renamed to
 * {@code *.damaged} and the state is rebuilt from the log. Commits are kept short to make partial writes rare: when
 * many objects have changed, a new file is written and replaces the old file.
 *
 * <p>Each object is encrypted and bound to its ID. The IDs are not encrypted. Only {@link #cancel} is thread-safe.
 */
final class MapDbFile {

    private static final Logger LOG = LoggerFactory.getLogger(MapDbFile.class);
    private static final String TABLE = "objects";
    private static final String HEADER_KEY = "";
    private static final String NEXT_SUFFIX = ".next";
    private static final String CIPHER_CONTEXT_PREFIX = "store object ";
    /** Up to this many changes are always committed in place, because such a commit is fast. */
    private static final int MIN_CHANGES_FOR_REWRITE = 1000;
    /** Only the owner may read the file, because it contains secrets. */
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");
    /** The free disk space that a rewrite requires in addition to the data: twice the size of an empty database. */
    private static final long MIN_FREE_BYTES = 4L << 20;

    /** The key of a stored object. */
    record Key(Kind kind, String id) {

        String text() {
            return kind + "/" + id;
        }
    }

    private final Path file;
    private final StateCipher cipher;

    private DB db;

    private Map<String, byte[]> table;

    /** The sum of the checksums of all stored objects. */
    private long digest;

    /**
     * The version of the encryption key with which all objects were written. After a start, the first version is
     * assumed.
     */
    private int keyVersion;
    /** Whether the last read or write succeeded, so that the file can be updated in place. */
    private boolean fileIsValid;

    private volatile boolean cancelled;

    MapDbFile(Path file, StateCipher cipher) {
        this.file = file;
        this.cipher = cipher;
    }

    StoreState load() {
        deleteFiles(/* includeDatabase= */ false);
        if (!Files.exists(file)) {
            return StoreState.EMPTY;
        }
        try (DB reading = openForReading()) {
            StoreState state = read(objects(reading));
            fileIsValid = true;
            return state;
        } catch (IOException | RuntimeException | LinkageError | AssertionError | OutOfMemoryError e) {
            discard(e);
            return StoreState.EMPTY;
        }
    }

    long index() {
        if (!Files.exists(file)) {
            return 0;
        }
        try (DB reading = openForReading()) {
            DataInputStream header = openHeader(objects(reading));
            header.readLong();
            return SnapshotHeader.parseFrom(header).getIndex();
        } catch (IOException | RuntimeException | LinkageError | AssertionError | OutOfMemoryError e) {
            discard(e);
            return 0;
        }
    }

    /** Handles anything that a corrupt file makes MapDB throw. The file is only a cache of the log. */
    private void discard(Throwable error) {
        LOG.warn("{} cannot be used; the state is rebuilt from the log: {}", file, rootCause(error));
        LOG.debug("MapDB error for {}", file, error);
        renameDamagedFile();
    }

    /** Memory-maps the file only for reading. Writing to a mapped file on a full disk would crash the process. */
    private DB openForReading() {
        return DBMaker.fileDB(file.toFile())
                .fileLockDisable()
                .fileMmapEnable()
                .readOnly()
                .make();
    }

    private static Map<String, byte[]> objects(DB reading) {
        return reading.hashMap(TABLE, Serializer.STRING, Serializer.BYTE_ARRAY).open();
    }

    /** Returns the root cause, because MapDB's own exceptions do not mention a full disk. */
    private static String rootCause(Throwable error) {
        Throwable rootCause = error;
        while (rootCause.getCause() != null) {
            rootCause = rootCause.getCause();
        }
        return rootCause.toString();
    }

    private void open(DBMaker.Maker maker) {
        db = maker.make();
        table = db.hashMap(TABLE, Serializer.STRING, Serializer.BYTE_ARRAY).createOrOpen();
    }

    /**
     * Returns a builder for the file. MapDB's file lock is disabled, because it is not released if opening fails. The
     * daemon locks the state directory instead.
     */
    private static DBMaker.Maker dbMaker(Path file) {
        return DBMaker.fileDB(file.toFile()).fileLockDisable().fileChannelEnable();
    }

    private DataInputStream openHeader(Map<String, byte[]> objects) throws IOException {
        byte[] header = objects.get(HEADER_KEY);
        if (header == null) {
            throw new IOException("it has no header");
        }
        return new DataInputStream(new ByteArrayInputStream(cipher.open(header, context(HEADER_KEY))));
    }

    private StoreState read(Map<String, byte[]> objects) throws IOException {
        DataInputStream headerInput = openHeader(objects);
        long expectedDigest = headerInput.readLong();
        SnapshotHeader snapshotHeader = SnapshotHeader.parseFrom(headerInput);
        Tables tables = Tables.EMPTY;
        long actualDigest = 0;
        for (Map.Entry<String, byte[]> entry : objects.entrySet()) {
            if (!entry.getKey().equals(HEADER_KEY)) {
                tables = tables.withDeserialized(
                        ObjectChange.parseFrom(cipher.open(entry.getValue(), context(entry.getKey()))));
                actualDigest += digest(entry.getKey(), entry.getValue());
            }
        }
        if (actualDigest != expectedDigest || tables.size() != snapshotHeader.getObjects()) {
            throw new IOException("its objects do not match their digest");
        }
        digest = actualDigest;
        return new StoreState(
                snapshotHeader.getIndex(),
                snapshotHeader.getBase(),
                snapshotHeader.getProposer(),
                snapshotHeader.getSequence(),
                tables);
    }

    private static byte[] context(String key) {
        return (CIPHER_CONTEXT_PREFIX + key).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the checksum of one stored object. The checksums are summed, so their order does not matter. */
    private static long digest(String key, byte[] value) {
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        CRC32 low = new CRC32();
        CRC32C high = new CRC32C();
        low.update(name);
        high.update(name);
        low.update(value);
        high.update(value);
        return high.getValue() << 32 | low.getValue();
    }

    /**
     * @param keys the objects that have changed since the last write
     * @return false if the write failed, and the file is deleted
     */
    boolean write(StoreState state, Set<Key> keys, boolean mustRewrite) {
        try {
            int currentKeyVersion = cipher.keyVersion();
            if (mustRewrite
                    || !fileIsValid
                    || keyVersion != currentKeyVersion
                    || keys.size()
                            > Math.max(MIN_CHANGES_FOR_REWRITE, state.tables().size() / 2)) {
                rewrite(state);
                keyVersion = currentKeyVersion;
            } else {
                update(state, keys);
            }
            fileIsValid = true;
        } catch (CancellationException e) {
            LOG.debug("Write to {} cancelled; the Raft log has the missing changes", file);
            close();
            deleteFiles(/* includeDatabase= */ false);
        } catch (IOException | RuntimeException | LinkageError | AssertionError e) {
            LOG.warn("Cannot write {}; no data is lost because the Raft log has it: {}", file, rootCause(e));
            LOG.debug("MapDB error for {}", file, e);
            fileIsValid = false;
            close();
            deleteFiles(/* includeDatabase= */ true);
            return false;
        }
        return true;
    }

    private void update(StoreState state, Set<Key> keys) throws IOException {
        if (db == null) {
            open(dbMaker(file).transactionEnable());
        }
        for (Key key : keys) {
            put(key, state.tables().find(key.kind(), key.id()));
        }
        commit(state);
    }

    /**
     * Writes a new file and then replaces the current one. If this fails, the caller deletes the current file too, to
     * free its space.
     */
    private void rewrite(StoreState state) throws IOException {
        close();
        deleteFiles(/* includeDatabase= */ false);
        checkFreeSpace(state);
        Path next = file.resolveSibling(file.getFileName() + NEXT_SUFFIX);
        open(dbMaker(next));
        Files.setPosixFilePermissions(next, OWNER_ONLY);
        digest = 0;
        for (Kind kind : Kind.values()) {
            for (Message object : state.tables().of(kind).all()) {
                put(new Key(kind, KindDescriptors.of(kind).idOf(object)), object);
            }
        }
        commit(state);
        close();
        Files.move(next, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    private void commit(StoreState state) throws IOException {
        table.put(HEADER_KEY, header(state));
        checkNotCancelled();
        db.commit();
    }

    /** Aborts the current write before its commit, so that the daemon does not exit in the middle of a commit. */
    void cancel() {
        cancelled = true;
    }

    @Override
    public String toString() {
        return file.toString();
    }

    private void checkNotCancelled() {
        if (cancelled) {
            throw new CancellationException();
        }
    }

    /**
     * Checks the free disk space before a rewrite, because MapDB leaks open files when the disk fills up, and because
     * the Raft log also needs space.
     */
    private void checkFreeSpace(StoreState state) throws IOException {
        long size =
                state.createChanges().mapToLong(ObjectChange::getSerializedSize).sum();
        if (Files.getFileStore(file.getParent()).getUsableSpace() < 2 * size + MIN_FREE_BYTES) {
            throw new IOException("no space left on device");
        }
    }

    /** Writes the object, or removes the stored entry if {@code object} is null. */
    private void put(Key key, Message object) {
        checkNotCancelled();
        String text = key.text();
        byte[] before;
        if (object == null) {
            before = table.remove(text);
        } else {
            ObjectChange.Builder change = ObjectChange.newBuilder().setAction(ChangeAction.CHANGE_ACTION_CREATE);
            KindDescriptors.of(key.kind()).wrapInto(change, object);
            byte[] value = cipher.seal(change.build().toByteArray(), context(text));
            before = table.put(text, value);
            digest += digest(text, value);
        }
        if (before != null) {
            digest -= digest(text, before);
        }
    }

    private byte[] header(StoreState state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(digest);
        Snapshots.header(state).writeTo(out);
        return cipher.seal(bytes.toByteArray(), context(HEADER_KEY));
    }

    /** Closes the database without committing. */
    void close() {
        DB open = db;
        db = null;
        table = null;
        if (open != null) {
            try {
                open.close();
            } catch (RuntimeException | AssertionError e) {
                LOG.debug("MapDB failed to close {}", file, e);
            }
        }
    }

    private void renameDamagedFile() {
        try {
            Files.move(
                    file,
                    file.resolveSibling(file.getFileName() + ".damaged"),
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn("{} could not be set aside", file, e);
        }
        deleteFiles(/* includeDatabase= */ true);
    }

    /**
     * Deletes uncommitted data: MapDB's write-ahead logs and an incomplete replacement file.
     *
     * @param includeDatabase whether to delete the database file too
     */
    private void deleteFiles(boolean includeDatabase) {
        String name = file.getFileName().toString();
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(file.getParent(), name + "*")) {
            for (Path part : parts) {
                String suffix = part.getFileName().toString().substring(name.length());
                if (suffix.startsWith(".wal.") || suffix.equals(NEXT_SUFFIX) || includeDatabase && suffix.isEmpty()) {
                    Files.deleteIfExists(part);
                }
            }
        } catch (IOException e) {
            LOG.warn("{} could not be removed", file, e);
        }
    }
}
