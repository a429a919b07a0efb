package org.skep.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.skep.api.testing.Requirement.MOUNTS;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.ErrorKind;
import org.skep.api.SkepException;
import org.skep.api.testing.Requires;
import org.skep.protocol.Config;
import org.skep.store.Kind;

class RaftMemberTest {

    private static final Duration NEVER = Duration.ofHours(1);

    @TempDir
    Path state;

    private TestRaftManager start() throws Exception {
        return new TestRaftManager(state, 1000).awaitLeadership();
    }

    @Test
    void keepsConfirmedWritesAcrossRestart() throws Exception {
        try (TestRaftManager manager = start()) {
            manager.write("c1");
            manager.write("c2");
            assertThat(manager.read("c2")).isPresent();
        }
        long index;
        try (TestRaftManager manager = start()) {
            assertThat(manager.read("c1")).isPresent();
            assertThat(manager.read("c2")).isPresent();
            manager.write("c3");
            index = manager.store.appliedIndex();
            assertThat(manager.read("c3").orElseThrow().getMeta().getVersion().getIndex())
                    .isEqualTo(index);
        }
        try (TestRaftManager manager = start()) {
            assertThat(manager.store.appliedIndex()).isEqualTo(index);
        }
    }

    @Test
    void rebuildsMissingOrDamagedStateFile() throws Exception {
        try (TestRaftManager manager = new TestRaftManager(state, 20).awaitLeadership()) {
            for (int i = 0; i < 50; i++) {
                manager.write("c" + i);
            }
        }
        Path file = state.resolve("store.db");
        byte[] sound = Files.readAllBytes(file);
        Files.delete(file);
        assertAllWritesPresent();
        Files.write(file, new byte[1000]);
        assertAllWritesPresent();
        for (int i = 4096; i < sound.length; i++) {
            sound[i] = (byte) ~sound[i];
        }
        Files.write(file, sound);
        assertAllWritesPresent();
        assertThat(state.resolve("store.db.damaged")).exists();
    }

    private void assertAllWritesPresent() throws Exception {
        try (TestRaftManager manager = start()) {
            for (int i = 0; i < 50; i++) {
                assertThat(manager.read("c" + i)).as("c%d", i).isPresent();
            }
        }
    }

    @Test
    void snapshotsBoundTheLog() throws Exception {
        try (TestRaftManager manager = new TestRaftManager(state, 50, NEVER).awaitLeadership()) {
            for (int i = 0; i < 220; i++) {
                manager.write("c" + i, 1000);
            }
            manager.store.update(tx -> {
                for (int i = 0; i < 200; i++) {
                    tx.delete(Kind.CONFIG, "c" + i);
                }
                return null;
            });
        }
        // A stop may interrupt a snapshot; its draft stays until the next start.
        Files.deleteIfExists(state.resolve("raft/snapshot.draft"));
        // At most the snapshot and the entries after it.
        assertThat(size(state.resolve("raft"))).isLessThan(2 * 220 * 1100);
        try (var files = Files.list(state.resolve("raft"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".log"))).hasSizeLessThanOrEqualTo(2);
        }
        Files.delete(state.resolve("store.db"));
        try (TestRaftManager manager = start()) {
            assertThat(manager.store.view().configs().size()).isEqualTo(20);
            assertThat(manager.read("c219")).isPresent();
        }
    }

    private static long size(Path directory) throws IOException {
        long size = 0;
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                size += lengthWithoutReserve(Files.readAllBytes(file));
            }
        }
        return size;
    }

    /** The reserved space consists of zeros after the entries. */
    private static int lengthWithoutReserve(byte[] file) {
        int length = file.length;
        while (length > 0 && file[length - 1] == 0) {
            length--;
        }
        return length;
    }

    @Test
    void batchesConcurrentWrites() throws Exception {
        try (TestRaftManager manager = start()) {
            List<CompletableFuture<Object>> writes = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                String id = "c" + i;
                writes.add(manager.store
                        .updateAsync(tx -> {
                            tx.create(Config.newBuilder().setId(id).build());
                            return null;
                        })
                        .toCompletableFuture());
            }
            for (CompletableFuture<Object> write : writes) {
                write.get(60, TimeUnit.SECONDS);
            }
            // Update one object repeatedly without waiting.
            for (int i = 0; i < 200; i++) {
                manager.store.updateAsync(tx -> {
                    var config = tx.configs().get("c0").orElseThrow();
                    int n = config.getSpec().getData().isEmpty()
                            ? 0
                            : Integer.parseInt(config.getSpec().getData().toStringUtf8());
                    tx.update(config.toBuilder()
                            .setSpec(config.getSpec().toBuilder().setData(ByteString.copyFromUtf8("" + (n + 1))))
                            .build());
                    return null;
                });
            }
            manager.write("last");
            assertThat(manager.read("c0").orElseThrow().getSpec().getData().toStringUtf8())
                    .isEqualTo("200");
        }
    }

    @Test
    void failsWithFileNameWhenLogIsDamaged() throws Exception {
        try (TestRaftManager manager = start()) {
            manager.write("c1");
            manager.write("c2");
        }
        Path log = state.resolve("raft/0000000000000001.log");
        byte[] bytes = Files.readAllBytes(log);
        bytes[lengthWithoutReserve(bytes) / 2] ^= 1;
        Files.write(log, bytes);
        try (TestRaftManager manager = new TestRaftManager(state, 1000)) {
            assertThat(manager.failed.get(60, TimeUnit.SECONDS))
                    .contains(log.toString(), "skepd repair-log")
                    .doesNotContain("\n");
            assertThat(manager.read("c1")).isPresent();
        }
        assertThat(Files.readAllBytes(log)).isEqualTo(bytes);
    }

    @Test
    void failsWhenLogIsMissing() throws Exception {
        try (TestRaftManager manager = start()) {
            manager.write("c1");
        }
        try (var files = Files.list(state.resolve("raft"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        try (TestRaftManager manager = new TestRaftManager(state, 1000)) {
            assertThat(manager.failed.get(60, TimeUnit.SECONDS)).contains("already applied");
        }
    }

    @Test
    void leavesNoThreadBehind() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        start().close();
        Set<Thread> after = new HashSet<>(Thread.getAllStackTraces().keySet());
        after.removeAll(before);
        // A thread may still be listed shortly after its executor has terminated.
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(after)
                        .filteredOn(
                                thread -> thread.isAlive() && !thread.getName().contains("surefire"))
                        .isEmpty());
    }

    @Test
    @Requires(MOUNTS)
    void refusesWritesWhileTheDiskIsFull() throws Exception {
        assertThat(mounted()).isTrue();
        try {
            Path filler = state.resolve("filler");
            try (TestRaftManager manager = start()) {
                manager.write("before");
                fill(filler);
                assertThatExceptionOfType(SkepException.class)
                        .isThrownBy(() -> {
                            for (int i = 0; i < 100; i++) {
                                manager.write("refused" + i, 10_000);
                            }
                        })
                        .satisfies(e -> assertThat(e.code()).isEqualTo("LOG_UNWRITABLE"))
                        .satisfies(e -> assertThat(e.kind()).isEqualTo(ErrorKind.RESOURCE));
                assertThat(manager.read("before")).isPresent();
                assertThatExceptionOfType(SkepException.class)
                        .isThrownBy(() -> manager.write("again", 10_000))
                        .satisfies(e -> assertThat(e.code()).isEqualTo("LOG_UNWRITABLE"));
                assertThat(manager.read("again")).isEmpty();

                Files.delete(filler);
                manager.write("after", 10_000);
                assertThat(manager.read("after")).isPresent();
            }
            try (TestRaftManager manager = start()) {
                assertThat(manager.read("before")).isPresent();
                assertThat(manager.read("after")).isPresent();
                assertThat(manager.read("again")).isEmpty();
            }

            fill(filler);
            try (TestRaftManager manager = new TestRaftManager(state, 1000)) {
                assertThat(manager.read("after")).isPresent();
                manager.awaitLeadership();
                // The write is larger than the space that the log has allocated beyond its reserve.
                assertThatExceptionOfType(SkepException.class)
                        .isThrownBy(() -> manager.write("early", 300_000))
                        .satisfies(e -> assertThat(e.code()).isEqualTo("LOG_UNWRITABLE"));
                manager.store.update(tx -> {
                    tx.delete(Kind.CONFIG, "before");
                    return null;
                });
                assertThat(manager.read("before")).isEmpty();
                Files.delete(filler);
                manager.awaitLeadership().write("late", 10_000);
            }
        } finally {
            run("umount", "-l", state.toString());
        }
    }

    private boolean mounted() throws Exception {
        return run("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", state.toString());
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).redirectErrorStream(true).start().waitFor() == 0;
    }

    private void fill(Path filler) throws IOException {
        FileStore store = Files.getFileStore(state);
        try (var out = Files.newOutputStream(filler)) {
            while (store.getUsableSpace() > 0) {
                out.write(new byte[4096]);
            }
        } catch (IOException full) {
            assertThat(store.getUsableSpace()).isZero();
        }
    }
}
