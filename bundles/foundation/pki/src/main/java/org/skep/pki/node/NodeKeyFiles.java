package org.skep.pki.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.util.io.pem.PemHeader;
import org.bouncycastle.util.io.pem.PemObject;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.util.Sha256;
import org.skep.pki.NodeKeys.State;
import org.skep.pki.UnlockKey;
import org.skep.pki.x509.Pem;
import org.skep.pki.x509.RootCertificates;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a node's keys in two files. {@code roots.pem} holds the trusted roots. {@code node.pem} holds the certificate
 * chain, the private key, the state key (the data encryption key) and earlier state keys. The private key and the
 * earlier state keys are encrypted with the state key. The state key is plain, or encrypted with the unlock key.
 *
 * <p>All secrets share one file so that the secrets are replaced atomically: a crash cannot leave a certificate without
 * the matching key, or a plain copy of a locked key.
 */
final class NodeKeyFiles {

    /** The error code for keys that cannot be written. */
    static final String UNWRITABLE = "KEYS_UNWRITABLE";

    private static final Logger LOG = LoggerFactory.getLogger(NodeKeyFiles.class);

    static final String NODE_FILE = "node.pem";
    static final String ROOTS_FILE = "roots.pem";

    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String ENCRYPTED_PRIVATE_KEY = "SKEP SEALED PRIVATE KEY";
    private static final String STATE_KEY = "SKEP STATE KEY";
    private static final String LOCKED_STATE_KEY = "SKEP LOCKED STATE KEY";
    private static final String EARLIER_KEY = "SKEP SEALED EARLIER STATE KEY";
    private static final String CHECKSUM = "SKEP CHECKSUM";
    private static final String CLUSTER_VERSION_HEADER = "Version";
    private static final byte[] PRIVATE_KEY_CONTEXT = "node private key".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] STATE_KEY_CONTEXT = "state key".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] EARLIER_KEY_CONTEXT = "earlier state key".getBytes(StandardCharsets.US_ASCII);

    private final Path directory;

    /** @param directory need not exist */
    NodeKeyFiles(Path directory) {
        this.directory = directory;
    }

    /**
     * The parsed content of {@code node.pem}. The private key and the earlier keys are still encrypted.
     *
     * @param locked whether {@code stateKey} is encrypted with the unlock key
     * @param version the version of the cluster object that was last applied
     */
    private record Content(
            List<X509Certificate> chain,
            byte[] stateKey,
            boolean locked,
            long version,
            byte[] privateKey,
            List<byte[]> earlierKeys) {}

    State state() {
        if (!Files.exists(file(NODE_FILE)) && !Files.exists(file(ROOTS_FILE))) {
            return State.ABSENT;
        }
        try {
            return read().locked() ? State.LOCKED : State.OPENABLE;
        } catch (SkepException e) {
            // Report a damaged file as openable, so that open() fails with the exact error.
            return State.OPENABLE;
        }
    }

    /**
     * Reads the keys.
     *
     * @param unlockKey required if the keys are locked
     * @throws SkepException {@code KEYS_DAMAGED}, {@code LOCKED} or {@code INVALID_UNLOCK_KEY}
     */
    UnlockedKeys open(Optional<UnlockKey> unlockKey) {
        removeTemporaryFiles();
        Content content = read();
        if (content.locked() && unlockKey.isEmpty()) {
            throw SkepException.state(
                    ErrorCodes.LOCKED, "this manager is locked", "run 'swarm unlock' with the swarm's unlock key");
        }
        byte[] stateKey = content.stateKey();
        if (content.locked()) {
            try {
                stateKey = new AesStateCipher(unlockKey.orElseThrow().bytes()).open(stateKey, STATE_KEY_CONTEXT);
            } catch (SkepException e) {
                throw SkepException.user(
                        ErrorCodes.INVALID_UNLOCK_KEY,
                        "wrong unlock key",
                        "run 'swarm unlock-key' on another manager; if the key was rotated while this manager was down, "
                                + "use the previous key");
            }
        }
        NodeCredential credential = credential(content, stateKey);
        AesStateCipher cipher = new AesStateCipher(stateKey);
        List<byte[]> earlier = content.earlierKeys().stream()
                .map(key -> cipher.open(key, EARLIER_KEY_CONTEXT))
                .toList();
        return new UnlockedKeys(
                credential, stateKey, earlier, content.locked() ? unlockKey : Optional.empty(), content.version());
    }

    private NodeCredential credential(Content content, byte[] stateKey) {
        PrivateKey key;
        try {
            key = Pem.privateKey(new AesStateCipher(stateKey).open(content.privateKey(), PRIVATE_KEY_CONTEXT));
        } catch (SkepException | InvalidKeyException e) {
            throw damaged(NODE_FILE, "its private key cannot be read");
        }
        RootCertificates roots;
        try {
            roots = RootCertificates.of(readBytes(ROOTS_FILE));
        } catch (CertificateException e) {
            throw damaged(ROOTS_FILE, e.getMessage());
        }
        try {
            return new NodeCredential(content.chain(), key, roots);
        } catch (CertificateException e) {
            throw damaged(NODE_FILE, e.getMessage());
        }
    }

    private Content read() {
        byte[] fileBytes = readBytes(NODE_FILE);
        try {
            List<PemObject> blocks = Pem.blocks(fileBytes);
            int last = blocks.size() - 1;
            if (last < 0
                    || !blocks.get(last).getType().equals(CHECKSUM)
                    || !MessageDigest.isEqual(
                            blocks.get(last).getContent(), Sha256.of(Pem.text(blocks.subList(0, last))))) {
                throw damaged(NODE_FILE, "it is incomplete or was modified");
            }
            List<X509Certificate> chain = new ArrayList<>();
            for (PemObject block : blocks) {
                if (block.getType().equals(CERTIFICATE)) {
                    chain.add(Pem.certificate(block.getContent()));
                }
            }
            Optional<PemObject> lockedStateKey = find(blocks, LOCKED_STATE_KEY);
            Optional<PemObject> plainStateKey = find(blocks, STATE_KEY);
            Optional<PemObject> encryptedPrivateKey = find(blocks, ENCRYPTED_PRIVATE_KEY);
            if (chain.isEmpty()
                    || encryptedPrivateKey.isEmpty()
                    || lockedStateKey.isPresent() == plainStateKey.isPresent()) {
                throw damaged(NODE_FILE, "a required PEM block is missing");
            }
            PemObject stateKey = lockedStateKey.or(() -> plainStateKey).orElseThrow();
            if (plainStateKey.isPresent() && stateKey.getContent().length != AesStateCipher.KEY_BYTES) {
                throw damaged(NODE_FILE, "its state key has the wrong length");
            }
            return new Content(
                    chain,
                    stateKey.getContent(),
                    lockedStateKey.isPresent(),
                    version(stateKey),
                    encryptedPrivateKey.get().getContent(),
                    blocks.stream()
                            .filter(block -> block.getType().equals(EARLIER_KEY))
                            .map(PemObject::getContent)
                            .toList());
        } catch (IOException | CertificateException | NumberFormatException e) {
            throw damaged(NODE_FILE, "it cannot be parsed");
        }
    }

    private static Optional<PemObject> find(List<PemObject> blocks, String type) {
        return blocks.stream().filter(block -> block.getType().equals(type)).findFirst();
    }

    private static long version(PemObject block) {
        for (Object header : block.getHeaders()) {
            if (header instanceof PemHeader version && version.getName().equals(CLUSTER_VERSION_HEADER)) {
                return Long.parseLong(version.getValue());
            }
        }
        throw new NumberFormatException();
    }

    /**
     * Writes both files. A crash leaves either the old keys or the new keys. An interrupt is deferred until the write
     * is done.
     *
     * @throws SkepException {@code KEYS_UNWRITABLE}; at most {@code roots.pem} has changed, to roots that are already
     *     trusted
     */
    void write(UnlockedKeys keys) {
        boolean interrupted = Thread.interrupted();
        while (!tryWrite(keys)) {
            interrupted = Thread.interrupted();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** @return false if the write was interrupted */
    private boolean tryWrite(UnlockedKeys keys) {
        try {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            replace(ROOTS_FILE, keys.credential().roots().pem());
            replace(NODE_FILE, toPem(keys));
            return true;
        } catch (ClosedByInterruptException e) {
            return false;
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private static byte[] toPem(UnlockedKeys keys) {
        List<PemObject> blocks = new ArrayList<>();
        keys.credential().chain().stream().map(Pem::block).forEach(blocks::add);
        List<PemHeader> version = List.of(new PemHeader(CLUSTER_VERSION_HEADER, Long.toString(keys.version())));
        blocks.add(keys.unlockKey()
                .map(unlockKey -> new PemObject(
                        LOCKED_STATE_KEY,
                        version,
                        new AesStateCipher(unlockKey.bytes()).seal(keys.stateKey(), STATE_KEY_CONTEXT)))
                .orElseGet(() -> new PemObject(STATE_KEY, version, keys.stateKey())));
        byte[] privateKey = Pem.of(keys.credential().key());
        AesStateCipher cipher = new AesStateCipher(keys.stateKey());
        blocks.add(new PemObject(ENCRYPTED_PRIVATE_KEY, cipher.seal(privateKey, PRIVATE_KEY_CONTEXT)));
        keys.earlierKeys()
                .forEach(key -> blocks.add(new PemObject(EARLIER_KEY, cipher.seal(key, EARLIER_KEY_CONTEXT))));
        blocks.add(new PemObject(CHECKSUM, Sha256.of(Pem.text(blocks))));
        return Pem.text(blocks);
    }

    /** Replaces the file, and overwrites the old file's content with zeros. */
    private void replace(String name, byte[] content) throws IOException {
        Path file = file(name);
        if (Files.exists(file)) {
            byte[] old = Files.readAllBytes(file);
            if (MessageDigest.isEqual(old, content)) {
                return;
            }
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                DurableFile.write(file, content);
                eraseReplaced(channel);
            }
        } else {
            DurableFile.write(file, content);
        }
    }

    /** Only logs failures, because the new file is already in place. */
    private static void eraseReplaced(FileChannel channel) {
        try {
            erase(channel);
        } catch (IOException e) {
            LOG.warn("Cannot overwrite the replaced keys on disk: {}", IoReasons.of(e));
        }
    }

    private static void erase(FileChannel channel) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate((int) channel.size());
        for (long at = 0; zeros.hasRemaining(); ) {
            at += channel.write(zeros, at);
        }
        channel.force(true);
    }

    /**
     * Erases the temporary files that a crash left behind, because they may contain a plain copy of a key that has
     * since been locked.
     */
    private void removeTemporaryFiles() {
        for (String name : List.of(NODE_FILE, ROOTS_FILE)) {
            Path unfinished = file(name + ".new");
            if (Files.exists(unfinished)) {
                remove(unfinished);
            }
        }
    }

    /** Erases and deletes all key files. */
    void wipe() {
        list().forEach(this::remove);
        try {
            if (Files.deleteIfExists(directory)) {
                DurableFile.syncDirectory(directory.getParent());
            }
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private List<Path> list() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).toList();
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private void remove(Path file) {
        try {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                erase(channel);
            }
            DurableFile.delete(file);
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private byte[] readBytes(String name) {
        try {
            if (!Files.exists(file(name))) {
                throw damaged(name, "it is missing");
            }
            return Files.readAllBytes(file(name));
        } catch (IOException e) {
            throw damaged(name, IoReasons.of(e));
        }
    }

    private Path file(String name) {
        return directory.resolve(name);
    }

    private SkepException damaged(String name, String reason) {
        return SkepException.resource(
                "KEYS_DAMAGED",
                file(name) + " is damaged: " + reason,
                "restore the file, or leave the swarm with 'swarm leave --force' and join again",
                null);
    }

    private SkepException unwritable(IOException e) {
        return SkepException.resource(
                UNWRITABLE, "the keys in " + directory + " cannot be written: " + IoReasons.of(e), "", e);
    }
}
