package org.skep.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;
import org.skep.api.testing.TestCipher;
import org.skep.daemon.StateCipher;
import org.skep.store.Kind;

@Tag("slow")
class MapDbFileTest {

    private static final Duration NEVER = Duration.ofHours(1);

    @TempDir
    Path directory;

    private Path file;
    private long index;

    @BeforeEach
    void chooseFile() {
        file = directory.resolve("store.db");
    }

    private DelayedPersistence open() {
        return new DelayedPersistence(file, NEVER, new TestCipher(), Duration.ofMinutes(1));
    }

    private ReplicatedStore store(Persistence persistence) {
        ReplicatedStore store = ReplicatedStore.create(persistence, Clock.systemUTC());
        index = store.appliedIndex();
        store.bind(entry -> {
            CompletableFuture<Long> confirmed = new CompletableFuture<>();
            index++;
            long mine = index;
            new Thread(() -> {
                        try {
                            store.apply(mine, entry);
                            confirmed.complete(mine);
                        } catch (IOException e) {
                            confirmed.completeExceptionally(e);
                        }
                    })
                    .start();
            return confirmed;
        });
        return store;
    }

    private StoreState filled() throws Exception {
        ReplicatedStore store = store(open());
        for (int i = 0; i < 50; i++) {
            String id = "c" + i;
            store.update(tx -> {
                tx.create(TransactionTest.config(id, "name-" + id));
                return null;
            });
        }
        store.update(tx -> {
            tx.delete(Kind.CONFIG, "c7");
            tx.update(tx.configs().get("c8").orElseThrow().toBuilder()
                    .setSpec(TransactionTest.config("c8", "renamed").getSpec())
                    .build());
            return null;
        });
        StoreState state = (StoreState) store.view();
        store.close();
        return state;
    }

    private StoreState reopened() {
        DelayedPersistence again = open();
        try {
            return again.load();
        } finally {
            again.close();
        }
    }

    @Test
    void loadsPersistedState() throws Exception {
        StoreState state = filled();
        StoreState found = reopened();

        assertThat(found.index()).isEqualTo(51);
        assertThat(found.base()).isEqualTo(state.base());
        assertThat(found.proposer()).isEqualTo(state.proposer());
        assertThat(state.changesTo(found)).isEmpty();
        assertThat(found.configs().named("renamed")).isPresent();
        assertThat(found.configs().get("c7")).isEmpty();
    }

    @Test
    void continuesFromPersistedState() throws Exception {
        filled();
        continuesFromPersistedState(store(open()), 50);
    }

    private void continuesFromPersistedState(ReplicatedStore store, int configs) throws Exception {
        store.update(tx -> {
            tx.create(TransactionTest.config("new", "new"));
            return null;
        });
        store.close();
        assertThat(reopened().configs().size()).isEqualTo(configs);
        assertThat(reopened().index()).isEqualTo(index);
    }

    @Test
    void rewritesFileAfterManyChanges() throws Exception {
        filled();
        ReplicatedStore store = store(open());
        store.update(tx -> {
            for (int i = 0; i < 1500; i++) {
                tx.create(TransactionTest.config("many" + i, "many" + i));
            }
            return null;
        });
        StoreState state = (StoreState) store.view();
        store.close();
        StoreState found = reopened();
        assertThat(found.index()).isEqualTo(52);
        assertThat(state.changesTo(found)).isEmpty();

        continuesFromPersistedState(store(open()), 1550);
    }

    @Test
    void keepsOldFileWhenCloseTimesOut() throws Exception {
        StoreState before = filled();
        ReplicatedStore store = store(new DelayedPersistence(file, NEVER, new SlowCipher()));
        store.update(tx -> {
            for (int i = 0; i < 500; i++) {
                tx.create(TransactionTest.config("new" + i, "new" + i));
            }
            return null;
        });
        store.close();
        assertThat(before.changesTo(reopened())).isEmpty();

        DelayedPersistence replaced = new DelayedPersistence(file, NEVER, new SlowCipher());
        replaced.replaced((StoreState) store.view());
        replaced.close();
        assertThat(directory).isDirectoryNotContaining("glob:**.next");
        assertThat(before.changesTo(reopened())).isEmpty();
    }

    @Test
    void closesOnAnInterruptedThread() throws Exception {
        ReplicatedStore store = store(open());
        store.update(tx -> {
            tx.create(TransactionTest.config("new", "new"));
            return null;
        });
        Thread.currentThread().interrupt();
        store.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(reopened().configs().size()).isEqualTo(1);
    }

    /** So slow that a hundred objects take longer than the daemon's shutdown timeout. */
    private static final class SlowCipher implements StateCipher {

        private final StateCipher cipher = new TestCipher();

        @Override
        public byte[] seal(byte[] plain, byte[] context) {
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            return cipher.seal(plain, context);
        }

        @Override
        public byte[] open(byte[] sealed, byte[] context) {
            return cipher.open(sealed, context);
        }

        @Override
        public OutputStream sealing(OutputStream to, byte[] context) throws IOException {
            return cipher.sealing(to, context);
        }

        @Override
        public Text read(ByteBuffer sealed, byte[] context) {
            return cipher.read(sealed, context);
        }
    }

    @Test
    void encryptsStoredObjects() throws Exception {
        filled();
        try (var files = Files.list(directory)) {
            for (Path written : files.toList()) {
                String text = Files.readString(written, StandardCharsets.ISO_8859_1);
                assertThat(text).as(written.toString()).doesNotContain("name-c", "renamed");
            }
        }
    }

    @Test
    void rejectsFileWrittenWithAnotherKey() throws Exception {
        filled();
        DelayedPersistence other = new DelayedPersistence(file, NEVER, new TestCipher(2));
        assertThat(other.load().index()).isZero();
        other.close();
        assertThat(directory.resolve("store.db.damaged")).exists();
    }

    @Test
    void rejectsSwappedObjects() throws Exception {
        filled();
        try (DB db = DBMaker.fileDB(file.toFile()).transactionEnable().make()) {
            Map<String, byte[]> objects = db.hashMap("objects", Serializer.STRING, Serializer.BYTE_ARRAY)
                    .open();
            byte[] first = objects.get("CONFIG/c1");
            objects.put("CONFIG/c1", objects.get("CONFIG/c2"));
            objects.put("CONFIG/c2", first);
            db.commit();
        }
        assertThat(reopened().index()).isZero();
    }

    @Test
    void startsEmptyWithoutAFile() throws Exception {
        filled();
        Files.delete(file);
        assertThat(reopened()).isSameAs(StoreState.EMPTY);
        ReplicatedStore store = store(open());
        store.update(tx -> {
            tx.create(TransactionTest.config("new", "new"));
            return null;
        });
        store.close();
        assertThat(reopened().configs().size()).isEqualTo(1);
    }

    @Test
    void setsATruncatedFileAside() throws Exception {
        filled();
        byte[] sound = Files.readAllBytes(file);
        for (long length : new long[] {0, 1, 1000, sound.length / 2, sound.length - 1}) {
            Files.write(file, sound);
            try (RandomAccessFile io = new RandomAccessFile(file.toFile(), "rw")) {
                io.setLength(length);
            }
            StoreState found = reopened();
            if (found.index() == 0) {
                assertThat(file.resolveSibling("store.db.damaged")).exists();
                assertThat(file).doesNotExist();
            } else {
                // Only padding was truncated.
                assertThat(found.configs().size()).isEqualTo(49);
            }
            Files.deleteIfExists(file);
        }
    }

    @Test
    void detectsFlippedBits() throws Exception {
        StoreState state = filled();
        byte[] sound = Files.readAllBytes(file);
        Random random = new Random(7);
        int damaged = 0;
        for (int round = 0; round < 60; round++) {
            byte[] bytes = sound.clone();
            int used = lastUsed(sound);
            bytes[random.nextInt(used)] ^= (byte) (1 << random.nextInt(8));
            Files.write(file, bytes);
            StoreState found = reopened();
            if (found.index() == 0) {
                damaged++;
            } else {
                assertThat(state.changesTo(found)).isEmpty();
            }
            Files.deleteIfExists(file);
        }
        assertThat(damaged).isPositive();
    }

    private static int lastUsed(byte[] bytes) {
        int last = bytes.length;
        while (last > 0 && bytes[last - 1] == 0) {
            last--;
        }
        return last;
    }

    @Test
    void leavesNoFileOpen() throws Exception {
        filled();
        reopened();
        Path descriptors = Path.of("/proc/self/fd");
        List<String> open = new ArrayList<>();
        try (var links = Files.list(descriptors)) {
            for (Path link : links.toList()) {
                if (Files.isSymbolicLink(link) && Files.exists(link)) {
                    open.add(Files.readSymbolicLink(link).toString());
                }
            }
        }
        assertThat(open).noneMatch(target -> target.contains("store.db"));
    }

    @Test
    void survivesInvalidFile() throws Exception {
        Files.writeString(file, "not a database");
        assertThat(reopened()).isSameAs(StoreState.EMPTY);
    }

    @Test
    void theFirstWriteAfterAKeyRotationRewritesAllObjects() throws Exception {
        StoreState before = filled();
        TestCipher cipher = new TestCipher(1);
        DelayedPersistence rotated = new DelayedPersistence(file, NEVER, cipher, Duration.ofMinutes(1));
        StoreState loaded = rotated.load();
        cipher.rotate();

        rotated.changed(loaded, List.of());
        rotated.close();

        DelayedPersistence withNewKeyOnly =
                new DelayedPersistence(file, NEVER, new TestCipher(2), Duration.ofMinutes(1));
        assertThat(withNewKeyOnly.load().configs().all())
                .hasSameElementsAs(before.configs().all())
                .isNotEmpty();
        withNewKeyOnly.close();
    }
}
