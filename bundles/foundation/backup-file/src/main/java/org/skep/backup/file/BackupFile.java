package org.skep.backup.file;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.CipherOutputStream;
import javax.crypto.spec.GCMParameterSpec;
import org.skep.api.SkepException;
import org.skep.api.file.FileContent;
import org.skep.api.util.RequestMemory;
import org.skep.api.util.Sha256;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Times;
import org.skep.protocol.store.BackupHeader;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.value.ByteSize;
import org.skep.rules.migration.StateMigration;
import org.skep.store.HeapCost;
import org.skep.store.View;
import org.skep.store.inventory.Drafts;
import org.skep.store.inventory.Inventory;

/**
 * Encrypts and decrypts backup files with a passphrase. Numbers are big-endian. The columns are offset and length:
 * <pre>
 *  0   8  SKEPBKUP
 *  8   1  format version: 1
 *  9   4  iterations of PBKDF2 with HMAC-SHA-512, which derives the 256-bit key
 * 13  16  salt
 * 29  12  nonce
 * 41      AES-256-GCM of the content, with the header as associated data and a 16-byte tag
 *     32  SHA-256 of all preceding bytes, which distinguishes damage from a wrong passphrase
 * </pre>
 * The content is gzip-compressed: a {@code BackupHeader} and one {@code ObjectChange} per object, all length-delimited.
 */
public final class BackupFile {

    /** The maximum file size in bytes. A restore holds the whole file in memory. */
    public static final int LARGEST = 64 << 20;

    private static final byte[] MAGIC = "SKEPBKUP".getBytes(StandardCharsets.US_ASCII);
    private static final byte FORMAT_VERSION = 1;
    private static final int ITERATIONS = 210_000;
    private static final int MAX_ITERATIONS = 10_000_000;
    private static final int SALT_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final int HEADER_BYTES = MAGIC.length + 1 + Integer.BYTES + SALT_BYTES + NONCE_BYTES;
    private static final int TAG_BITS = 128;
    private static final int DIGEST_BYTES = 32;
    private static final int BUFFER_BYTES = 16 << 10;
    private static final SecureRandom RANDOM = new SecureRandom();

    private BackupFile() {}

    /** Returns the content of an encrypted backup file. */
    public static FileContent seal(Backup backup, Passphrase passphrase) {
        return seal(backup, passphrase, ITERATIONS);
    }

    /** Like {@link #seal}, without the slow key derivation, for a passphrase of 256 random bits. */
    public static FileContent sealWithRandomKey(Backup backup, Passphrase passphrase) {
        return seal(backup, passphrase, 1);
    }

    /** Returns whether a backup of the state stays below {@link #LARGEST}. Compresses only a state that is close. */
    public static boolean fits(View state) {
        if (Inventory.of(state).mapToLong(ObjectChange::getSerializedSize).sum() < LARGEST * 0.9) {
            return true;
        }
        try {
            serialize(new Backup(Instant.EPOCH, "", "", state), new LimitedOutput(OutputStream.nullOutputStream()));
            return true;
        } catch (SkepException tooLarge) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FileContent seal(Backup backup, Passphrase passphrase, int iterations) {
        return out -> write(backup, passphrase, iterations, out);
    }

    private static void write(Backup backup, Passphrase passphrase, int iterations, OutputStream out)
            throws IOException {
        byte[] salt = random(SALT_BYTES);
        byte[] nonce = random(NONCE_BYTES);
        byte[] header = ByteBuffer.allocate(HEADER_BYTES)
                .put(MAGIC)
                .put(FORMAT_VERSION)
                .putInt(iterations)
                .put(salt)
                .put(nonce)
                .array();
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(Cipher.ENCRYPT_MODE, passphrase.key(salt, iterations), new GCMParameterSpec(TAG_BITS, nonce));
            cipher.updateAAD(header);
            MessageDigest digest = Sha256.newDigest();
            OutputStream file = new DigestOutputStream(new LimitedOutput(out), digest);
            file.write(header);
            serialize(backup, new CipherOutputStream(file, cipher));
            out.write(digest.digest());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * @param name the file name, for error messages
     * @throws SkepException {@code NOT_A_BACKUP}, {@code BACKUP_TOO_NEW}, {@code BACKUP_DAMAGED} or
     *     {@code WRONG_PASSPHRASE}
     */
    public static Backup open(String name, byte[] file, Passphrase passphrase) {
        return open(name, () -> file, passphrase);
    }

    /** Reads the file itself, so that the memory of the file is free before the objects are created. */
    public static Backup open(String name, Supplier<byte[]> file, Passphrase passphrase) {
        return parse(name, decrypt(name, file.get(), passphrase), /* onlyCluster= */ false);
    }

    /** Like {@link #open}, without the memory for a second copy of the state. */
    public static String clusterId(String name, byte[] file, Passphrase passphrase) {
        return parse(name, decrypt(name, file, passphrase), /* onlyCluster= */ true)
                .cluster()
                .getId();
    }

    /** The result takes over the request's memory for the file. */
    private static byte[] decrypt(String name, byte[] file, Passphrase passphrase) {
        if (file.length < MAGIC.length || !Arrays.equals(file, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw SkepException.user(
                    "NOT_A_BACKUP", name + " is not a swarm backup", "create a backup with \"swarm backup\"");
        }
        if (file.length > MAGIC.length && file[MAGIC.length] > FORMAT_VERSION) {
            throw tooNew(name);
        }
        int digestOffset = file.length - DIGEST_BYTES;
        if (digestOffset < HEADER_BYTES + TAG_BITS / Byte.SIZE
                || !MessageDigest.isEqual(digest(file), Arrays.copyOfRange(file, digestOffset, file.length))) {
            throw damaged(name);
        }
        ByteBuffer header = ByteBuffer.wrap(file, MAGIC.length + 1, HEADER_BYTES - MAGIC.length - 1);
        int iterations = header.getInt();
        byte[] salt = new byte[SALT_BYTES];
        byte[] nonce = new byte[NONCE_BYTES];
        header.get(salt).get(nonce);
        if (iterations < 1 || iterations > MAX_ITERATIONS) {
            throw damaged(name);
        }
        RequestMemory.current().reserve(file.length);
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(Cipher.DECRYPT_MODE, passphrase.key(salt, iterations), new GCMParameterSpec(TAG_BITS, nonce));
            cipher.updateAAD(file, 0, HEADER_BYTES);
            return cipher.doFinal(file, HEADER_BYTES, digestOffset - HEADER_BYTES);
        } catch (AEADBadTagException e) {
            throw SkepException.user("WRONG_PASSPHRASE", "wrong passphrase for " + name, "");
        } catch (GeneralSecurityException e) {
            throw damaged(name);
        } finally {
            RequestMemory.current().release(file.length);
        }
    }

    private static Backup parse(String name, byte[] content, boolean onlyCluster) {
        try {
            Backup backup = deserialize(content, onlyCluster);
            // Reject a backup with a newer feature level. A swarm's feature level never decreases, so no node of this
            // Skep version could become a manager of the restored swarm.
            if (backup.objects()
                    .cluster()
                    .filter(BackupFile::hasNewerFeatureLevel)
                    .isPresent()) {
                throw tooNew(name);
            }
            return migrate(backup);
        } catch (IOException e) {
            throw damaged(name);
        } catch (IllegalArgumentException e) {
            throw tooNew(name);
        }
    }

    private static Backup migrate(Backup backup) {
        View objects = Drafts.with(backup.objects(), StateMigration::complete);
        return new Backup(backup.madeAt(), backup.madeBy(), backup.version(), objects);
    }

    private static boolean hasNewerFeatureLevel(Cluster cluster) {
        return cluster.getFeatureLevel() > FeatureLevel.KNOWN;
    }

    private static void serialize(Backup backup, OutputStream content) throws IOException {
        try (OutputStream out = new GZIPOutputStream(content, BUFFER_BYTES)) {
            BackupHeader.newBuilder()
                    .setMadeAt(Times.timestamp(backup.madeAt()))
                    .setMadeBy(backup.madeBy())
                    .setVersion(backup.version())
                    .setObjects(Inventory.of(backup.objects()).count())
                    .build()
                    .writeDelimitedTo(out);
            for (Iterator<ObjectChange> objects = Inventory.of(backup.objects()).iterator(); objects.hasNext(); ) {
                objects.next().writeDelimitedTo(out);
            }
        }
    }

    /** Refuses a file that could not be restored, and leaves the stream open. */
    private static final class LimitedOutput extends OutputStream {
        private final OutputStream out;
        private long size = DIGEST_BYTES;

        LimitedOutput(OutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            size += length;
            if (size > LARGEST) {
                throw SkepException.resource(
                        "TOO_LARGE",
                        "the backup has more than " + ByteSize.print(LARGEST) + ", and could not be restored",
                        "remove large configs and secrets",
                        null);
            }
            out.write(bytes, offset, length);
        }
    }

    private static Backup deserialize(byte[] content, boolean onlyCluster) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(content))) {
            BackupHeader header = BackupHeader.parseDelimitedFrom(in);
            List<ObjectChange> objects = new ArrayList<>();
            for (long i = 0; i < header.getObjects(); i++) {
                ObjectChange object = ObjectChange.parseDelimitedFrom(in);
                if (!onlyCluster || object.hasCluster()) {
                    RequestMemory.current().reserve(estimateBytes(object));
                    objects.add(Inventory.compact(object));
                }
            }
            return Backup.of(Times.instant(header.getMadeAt()), header.getMadeBy(), header.getVersion(), objects);
        }
    }

    /** Requests may use half of the unused capacity, so a state that fits in this manager opens. */
    private static long estimateBytes(ObjectChange object) {
        // The capacity counts data three times.
        return HeapCost.of(Inventory.object(object)) / (object.hasConfig() || object.hasSecret() ? 3 : 2);
    }

    private static SkepException tooNew(String name) {
        return SkepException.user(
                "BACKUP_TOO_NEW", name + " was made by a later version of Skep", "open it with that version");
    }

    private static SkepException damaged(String name) {
        return SkepException.user("BACKUP_DAMAGED", name + " is damaged or incomplete", "use another backup");
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    /** Hashes the file, except for the last bytes, which hold the digest. */
    private static byte[] digest(byte[] file) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(file, 0, file.length - DIGEST_BYTES);
        return digest.digest();
    }
}
