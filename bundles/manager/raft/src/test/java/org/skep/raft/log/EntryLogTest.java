package org.skep.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.TestCipher;
import org.skep.daemon.StateCipher;
import org.skep.raft.LogRepair;

class EntryLogTest {

    /** The size on disk of a test entry that is written alone, including the encryption overhead. */
    private static final int ENTRY_BYTES = LogFrame.HEADER_BYTES
            + LogFrame.RECORD_HEADER_BYTES
            + new TestCipher().seal("entry 1".getBytes(StandardCharsets.UTF_8), new byte[0]).length;

    @TempDir
    Path state;

    private Path directory() {
        return state.resolve("raft");
    }

    private EntryLog open() throws IOException {
        return EntryLog.open(directory(), 0, new TestCipher());
    }

    private static LogRecord record(int i) {
        return new LogRecord(1 + i / 10, i % 7 == 0, ("entry " + i).getBytes(StandardCharsets.UTF_8));
    }

    private static void append(EntryLog log, int... numbers) throws IOException {
        log.append(Arrays.stream(numbers).mapToObj(EntryLogTest::record).toList());
    }

    private static void assertEntry(EntryLog log, int i) throws IOException {
        LogRecord found = log.get(i).orElseThrow();
        assertThat(new String(found.data(), StandardCharsets.UTF_8)).isEqualTo("entry " + i);
        assertThat(found.term()).isEqualTo(1 + i / 10);
        assertThat(found.internal()).isEqualTo(i % 7 == 0);
    }

    private Path segment(int number) throws IOException {
        return LogSegment.files(directory()).get(number);
    }

    private Map<String, String> contents() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (var files = Files.list(directory())) {
            for (Path file : files.toList()) {
                contents.put(file.getFileName().toString(), Arrays.toString(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    @Test
    void keepsEntriesTermAndVote() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1);
            append(log, 2, 3, 4);
            log.vote(7, new byte[] {1, 2, 3});
            log.vote(8, new byte[0]);
        }
        try (EntryLog log = open()) {
            assertThat(log.lastIndex()).isEqualTo(4);
            for (int i = 1; i <= 4; i++) {
                assertEntry(log, i);
            }
            assertThat(log.get(5)).isEmpty();
            assertThat(log.currentTerm()).isEqualTo(8);
            append(log, 5);
            assertEntry(log, 5);
        }
    }

    @Test
    void splitsLargeBatchesIntoFrames() throws Exception {
        byte[] large = filled(3 << 20);
        try (EntryLog log = open()) {
            log.append(List.of(record(1), new LogRecord(1, false, large), new LogRecord(1, false, large), record(4)));
        }
        try (EntryLog log = open()) {
            assertThat(log.lastIndex()).isEqualTo(4);
            assertThat(log.get(3).orElseThrow().data()).isEqualTo(large);
            assertEntry(log, 4);
        }
    }

    private static void snapshot(EntryLog log, long index, String content) throws IOException {
        SnapshotDraft draft = log.draft(index);
        write(draft, content);
        assertThat(log.adopt(draft)).isTrue();
    }

    private static void write(SnapshotDraft draft, String content) throws IOException {
        try (OutputStream out = draft.open()) {
            out.write(content.getBytes(StandardCharsets.UTF_8));
        }
        draft.complete();
    }

    private static void reset(EntryLog log, long index, long term, String content) throws IOException {
        SnapshotDraft draft = log.draft(index, term);
        write(draft, content);
        log.reset(draft);
    }

    private static String snapshot(EntryLog log) throws IOException {
        StateCipher.Text text = log.snapshot().orElseThrow();
        return new String(text.read(0, (int) text.size()), StandardCharsets.UTF_8);
    }

    @Test
    void discardsDraftOlderThanLeaderSnapshot() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2, 3);
            SnapshotDraft draft = log.draft(3);
            reset(log, 9, 2, "leader's");
            write(draft, "own");
            assertThat(log.adopt(draft)).isFalse();
            assertThat(snapshot(log)).isEqualTo("leader's");
            write(log.draft(9), "left over");
            write(log.draft(10, 2), "left over");
        }
        open().close();
        assertThat(contents()).containsOnlyKeys("high-water-mark", "snapshot", "vote");
    }

    @Test
    void compactsAfterSnapshot() throws Exception {
        try (EntryLog log = open()) {
            for (int i = 1; i <= 20; i++) {
                append(log, i);
            }
            snapshot(log, 18, "state at 18");
            append(log, 21, 22);
            snapshot(log, 22, "state at 22");
            assertThat(log.bytes()).isLessThan(100);
        }
        try (EntryLog log = open()) {
            assertThat(log.snapshotIndex()).isEqualTo(22);
            assertThat(log.lastIndex()).isEqualTo(22);
            assertEntry(log, 22);
            assertThat(log.get(21)).isEmpty();
            assertThat(snapshot(log)).isEqualTo("state at 22");
            append(log, 23);
        }
        try (EntryLog log = open()) {
            assertEntry(log, 23);
        }
    }

    @Test
    void truncatesConflictingEntries() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2, 3);
            append(log, 4, 5);
            log.deleteFrom(3);
            assertThat(log.lastIndex()).isEqualTo(2);
            append(log, 3);
        }
        try (EntryLog log = open()) {
            assertThat(log.lastIndex()).isEqualTo(3);
            assertEntry(log, 2);
        }
    }

    @Test
    void keepsEntriesWhenTruncationFails() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2, 3);
            Path obstacle = segment(0).resolveSibling(segment(0).getFileName() + ".new");
            Files.createDirectories(obstacle.resolve("full"));
            assertThatThrownBy(() -> log.deleteFrom(3)).isInstanceOf(IOException.class);
            assertThat(log.lastIndex()).isEqualTo(3);
            assertEntry(log, 3);
            Files.delete(obstacle.resolve("full"));
            log.deleteFrom(3);
            assertThat(log.lastIndex()).isEqualTo(2);
            append(log, 3, 4);
        }
        try (EntryLog log = open()) {
            assertThat(log.lastIndex()).isEqualTo(4);
        }
    }

    /** A file writer whose directory sync can fail after the file was renamed. */
    private static class FailingDisk implements LogFileWriter {
        private final List<Path> synced = new ArrayList<>();
        private boolean failing;

        @Override
        public void write(Path file, ByteBuffer... content) throws IOException {
            LOCAL.write(file, content);
            if (failing) {
                throw new IOException("no sync");
            }
        }

        @Override
        public void syncDirectory(Path directory) throws IOException {
            synced.add(directory);
            LOCAL.syncDirectory(directory);
        }
    }

    @Test
    void losesNothingAfterFailedDirectorySync() throws Exception {
        FailingDisk disk = new FailingDisk();
        try (EntryLog log = EntryLog.open(disk, directory(), 0, new TestCipher())) {
            append(log, 1, 2, 3);
            disk.failing = true;
            assertThatThrownBy(() -> log.deleteFrom(3)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> append(log, 30)).isInstanceOf(IOException.class);
            disk.failing = false;
            assertThat(log.lastIndex()).isEqualTo(2);
            append(log, 3, 4);
        }
        try (EntryLog log = open()) {
            assertThat(log.lastIndex()).isEqualTo(4);
            assertEntry(log, 2);
            assertEntry(log, 3);
            assertEntry(log, 4);
        }
    }

    @Test
    void syncsParentOfNewDirectory() throws Exception {
        FailingDisk disk = new FailingDisk();
        EntryLog.open(disk, directory(), 0, new TestCipher()).close();
        assertThat(disk.synced).contains(state);
    }

    @Test
    void truncatesAtEveryPositionWithinAndBetweenFrames() throws Exception {
        for (int from = 1; from <= 7; from++) {
            try (EntryLog log = open()) {
                log.deleteFrom(1);
                append(log, 1, 2, 3);
                append(log, 4);
                append(log, 5, 6, 7);
                log.deleteFrom(from);
                assertThat(log.lastIndex()).isEqualTo(from - 1);
                append(log, from);
            }
            try (EntryLog log = open()) {
                assertThat(log.lastIndex()).isEqualTo(from);
                for (int i = 1; i <= from; i++) {
                    assertEntry(log, i);
                }
            }
        }
    }

    @Test
    void truncationDoesNotLoadTheSegmentIntoTheHeap() throws Exception {
        List<ByteBuffer> written = new ArrayList<>();
        FailingDisk disk = new FailingDisk() {
            @Override
            public void write(Path file, ByteBuffer... content) throws IOException {
                written.addAll(List.of(content));
                super.write(file, content);
            }
        };
        try (EntryLog log = EntryLog.open(disk, directory(), 0, new TestCipher())) {
            append(log, 1, 2, 3);
            append(log, 4, 5);
            written.clear();
            log.deleteFrom(5);
        }

        assertThat(written)
                .filteredOn(ByteBuffer::hasArray)
                .extracting(ByteBuffer::remaining)
                .containsExactly(ENTRY_BYTES);
    }

    @Test
    void keepsHighWaterMarkAcrossTruncations() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2, 3, 4, 5);
            log.deleteFrom(4);
            log.deleteFrom(2);
        }
        try (EntryLog log = open()) {
            assertThat(log.lastIndex()).isEqualTo(1);
            assertThat(log.highWaterMark().index()).isEqualTo(5);
        }
    }

    @Test
    void resetsToReceivedSnapshot() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2, 3);
            reset(log, 40, 5, "state");
            append(log, 41);
        }
        try (EntryLog log = open()) {
            assertThat(log.snapshotIndex()).isEqualTo(40);
            assertThat(log.get(40).orElseThrow().term()).isEqualTo(5);
            assertThat(log.lastIndex()).isEqualTo(41);
        }
    }

    @Test
    void dropsWriteTornAtAnyOffset() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1);
            append(log, 2, 3);
        }
        byte[] whole = Files.readAllBytes(segment(0));
        int sound = LogSegment.FILE_HEADER_BYTES + ENTRY_BYTES;
        for (int length = sound; length < whole.length; length++) {
            Files.write(segment(0), Arrays.copyOf(whole, length));
            try (EntryLog log = open()) {
                assertThat(log.lastIndex()).isEqualTo(1);
                append(log, 2);
            }
            try (EntryLog log = open()) {
                assertEntry(log, 2);
            }
        }
    }

    @Test
    void dropsWriteWithMissingSectors() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1);
            log.append(List.of(new LogRecord(1, false, filled(4000))));
        }
        byte[] whole = Files.readAllBytes(segment(0));
        for (int sector = 1; sector * 512 < whole.length; sector++) {
            byte[] torn = whole.clone();
            Arrays.fill(torn, sector * 512, Math.min(whole.length, sector * 512 + 512), (byte) 0);
            Files.write(segment(0), torn);
            try (EntryLog log = open()) {
                assertThat(log.lastIndex()).isEqualTo(1);
            }
        }
    }

    @Test
    @Tag("slow")
    void ignoresPreallocatedZerosAfterCrash() throws Exception {
        byte[] crashed;
        int end;
        try (EntryLog log = open()) {
            append(log, 1);
            log.append(List.of(new LogRecord(1, false, filled(4000))));
            append(log, 3);
            crashed = Files.readAllBytes(segment(0));
            end = (int) log.bytes();
        }
        assertThat(Files.readAllBytes(segment(0))).as("stopped").isEqualTo(Arrays.copyOf(crashed, end));
        assertThat(lastOf(crashed)).isEqualTo(3);

        for (int bit = (end - ENTRY_BYTES) * 8; bit < end * 8; bit++) {
            byte[] damaged = crashed.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> lastOf(damaged)).isInstanceOf(DamagedLogException.class);
        }
        Arrays.fill(crashed, end - ENTRY_BYTES, end, (byte) 0);
        assertThat(lastOf(crashed)).isEqualTo(2);
        for (int sector = 1; sector * 512 < end - ENTRY_BYTES; sector++) {
            byte[] torn = crashed.clone();
            Arrays.fill(torn, sector * 512, sector * 512 + 512, (byte) 0);
            assertThat(lastOf(torn)).isEqualTo(1);
        }
    }

    @Test
    void reservedSpaceSurvivesRestartsAndSnapshots() throws Exception {
        int reserve = 1 << 20;
        try (EntryLog log = open()) {
            append(log, 1);
            log.reserve(reserve);
        }
        long size = Files.size(segment(0));
        assertThat(size).isGreaterThan(reserve);
        try (EntryLog log = open()) {
            log.append(List.of(new LogRecord(1, false, filled(4000))));
        }
        assertThat(segment(0)).hasSize(size);
        byte[] torn = Files.readAllBytes(segment(0));
        Arrays.fill(torn, 1024, 1536, (byte) 0);
        assertThat(lastOf(torn)).isEqualTo(1);

        try (EntryLog log = open()) {
            log.reserve(reserve);
            snapshot(log, 1, "state");
        }
        assertThat(Files.size(segment(0))).isBetween((long) reserve, size);
    }

    private long lastOf(byte[] file) throws IOException {
        Files.write(segment(0), file);
        try (EntryLog log = open()) {
            return log.lastIndex();
        }
    }

    private static byte[] filled(int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) 7);
        return bytes;
    }

    @Test
    void doesNotTreatAppliedEntryAsTornWrite() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1);
            append(log, 2);
        }
        byte[] whole = Files.readAllBytes(segment(0));
        Files.write(segment(0), Arrays.copyOf(whole, whole.length - 1));
        Map<String, String> before = contents();
        assertThatThrownBy(() -> EntryLog.open(directory(), 2, new TestCipher()))
                .isInstanceOf(DamagedLogException.class);
        Files.write(segment(0), Arrays.copyOf(whole, LogSegment.FILE_HEADER_BYTES));
        assertThatThrownBy(() -> EntryLog.open(directory(), 2, new TestCipher()))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining("it ends with entry 0, but entry 2 was already applied");
        Files.write(segment(0), Arrays.copyOf(whole, whole.length - 1));
        before.put("short", "[]");
        assertThat(contents())
                .as("only the marker file for the repair tool is added")
                .isEqualTo(before);
    }

    @Test
    @Tag("slow")
    void detectsEveryFlippedBitAndChangesNothing() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2);
            append(log, 3);
            snapshot(log, 2, "state");
            append(log, 4);
            append(log, 5);
        }
        List<Path> files = new ArrayList<>(LogSegment.files(directory()));
        files.add(SnapshotFile.path(directory()));
        for (Path file : files) {
            byte[] sound = Files.readAllBytes(file);
            for (int bit = 0; bit < sound.length * 8; bit++) {
                byte[] damaged = sound.clone();
                damaged[bit / 8] ^= (byte) (1 << bit % 8);
                // Truncating the file would make the file system flush it each time.
                Files.write(file, damaged, StandardOpenOption.WRITE);
                assertThatThrownBy(() -> EntryLog.open(directory(), 0, new TestCipher()))
                        .as("%s bit %d", file.getFileName(), bit)
                        .isInstanceOf(DamagedLogException.class)
                        .hasMessageContaining(file.toString());
                assertThat(Files.readAllBytes(file)).isEqualTo(damaged);
            }
            Files.write(file, sound);
        }
    }

    @Test
    void detectsMissingFiles() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2);
            snapshot(log, 2, "state");
            append(log, 3);
            append(log, 4);
        }
        Path snapshot = SnapshotFile.path(directory());
        byte[] content = Files.readAllBytes(snapshot);
        Files.delete(snapshot);
        assertThatThrownBy(this::open)
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContainingAll("it starts with entry", " is missing");
        Files.write(snapshot, content);
        Files.delete(VoteFile.path(directory()));
        assertThatThrownBy(this::open).isInstanceOf(DamagedLogException.class).hasMessageContaining("vote");
        assertThatThrownBy(() -> EntryLog.open(state.resolve("other"), 9, new TestCipher()))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining("entry 9 was already applied");
    }

    @Test
    void keepsTheTermWhenOneCopyIsDamaged() throws Exception {
        try (EntryLog log = open()) {
            log.vote(5, new byte[] {1});
            log.vote(6, new byte[] {2});
        }
        byte[] bytes = Files.readAllBytes(VoteFile.path(directory()));
        bytes[20]++;
        Files.write(VoteFile.path(directory()), bytes);
        try (EntryLog log = open()) {
            assertThat(log.currentTerm()).isBetween(5L, 6L);
        }
    }

    @Test
    void migratesVoteFileOfFirstRelease() throws Exception {
        byte[] old = new byte[1024];
        HexFormat hex = HexFormat.of();
        byte[] first = hex.parseHex("534b5654000000000000000000000001000000000000000000000000699cae67");
        byte[] second = hex.parseHex("534b56540000000300000000000000020000000000000007000000001f840291010203");
        System.arraycopy(first, 0, old, 0, first.length);
        System.arraycopy(second, 0, old, 512, second.length);
        Files.createDirectories(directory());
        Files.write(VoteFile.path(directory()), old);
        EntryLog.check(directory());
        assertThat(Files.readAllBytes(VoteFile.path(directory()))).isEqualTo(old);
        try (EntryLog log = open()) {
            assertThat(log.currentTerm()).isEqualTo(7);
            assertThat(log.votedFor()).containsExactly(1, 2, 3);
            log.vote(8, new byte[] {4});
        }
        loseBlock(0);
        try (EntryLog log = open()) {
            assertThat(log.currentTerm()).isEqualTo(8);
            log.vote(9, new byte[] {5});
        }
        loseBlock(1);
        try (EntryLog log = open()) {
            assertThat(log.currentTerm()).isEqualTo(9);
            assertThat(log.votedFor()).containsExactly(5);
        }
    }

    /** Simulates a disk with large sectors that loses power during a write. */
    private void loseBlock(int number) throws IOException {
        byte[] bytes = Files.readAllBytes(VoteFile.path(directory()));
        Arrays.fill(bytes, number * 4096, (number + 1) * 4096, (byte) 0);
        Files.write(VoteFile.path(directory()), bytes);
    }

    @Test
    void filesContainNoPlaintext() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2, 3);
            snapshot(log, 2, "secret state");
            append(log, 4);
            reset(log, 9, 3, "secret state");
            append(log, 10);
        }
        try (var files = Files.list(directory())) {
            for (Path file : files.toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as(file.toString())
                        .doesNotContain("entry", "secret");
            }
        }
    }

    @Test
    void rejectsLogEncryptedWithAnotherKey() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2);
            snapshot(log, 1, "state");
        }
        try (EntryLog log = EntryLog.open(directory(), 0, new TestCipher(2))) {
            assertThatThrownBy(() -> log.get(2)).hasMessageContaining("entry 2", "not encrypted by this node");
            assertThatThrownBy(log::snapshot).hasMessageContaining("not encrypted by this node");
        }
    }

    @Test
    void rejectsSwappedEntries() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 2);
        }
        try (LogSegment segment = LogSegment.open(segment(0), true, 0)) {
            List<LogRecord> swapped = List.of(segment.get(2), segment.get(1));
            try (LogSegment replacement = LogSegment.create(LogFileWriter.LOCAL, directory(), 1)) {
                replacement.append(swapped);
            }
        }
        try (EntryLog log = open()) {
            assertThatThrownBy(() -> log.get(1)).hasMessageContaining("entry 1");
        }
    }

    @Test
    void repairTruncatesOnlyWithApply() throws Exception {
        try (EntryLog log = open()) {
            for (int i = 1; i <= 5; i++) {
                append(log, i);
            }
        }
        Files.writeString(state.resolve("store.db"), "state");
        byte[] bytes = Files.readAllBytes(segment(0));
        bytes[LogSegment.FILE_HEADER_BYTES + 3 * ENTRY_BYTES - 1]++;
        Files.write(segment(0), bytes);
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);

        Map<String, String> before = contents();
        assertThat(LogRepair.run(directory(), false, out)).isEqualTo(1);
        assertThat(contents()).isEqualTo(before);
        assertThat(said.toString(StandardCharsets.UTF_8)).contains("entry 3 does not match its checksum", "--apply");

        assertThat(LogRepair.run(directory(), true, out)).isZero();
        try (EntryLog log = open()) {
            assertThat(log.lastIndex()).isEqualTo(2);
            assertEntry(log, 2);
        }
        assertThat(LogRepair.run(directory(), false, out)).isZero();
        assertThat(state.resolve("store.db")).doesNotExist();
        try (var kept = Files.list(state)) {
            assertThat(kept.map(path -> path.getFileName().toString()))
                    .anyMatch(name -> name.startsWith("raft.damaged-"))
                    .anyMatch(name -> name.startsWith("store.db.damaged-"));
        }
    }

    @Test
    void repairLeavesIntactLogUnchanged() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1);
        }
        Files.writeString(state.resolve("store.db"), "state");
        Files.writeString(state.resolve("node.json"), "{\"nodeId\": \"a\", \"nodeId\": \"b\"}");

        assertThat(LogRepair.run(directory(), true, new PrintStream(new ByteArrayOutputStream())))
                .isZero();
        assertThat(state.resolve("store.db")).exists();
        try (EntryLog log = open()) {
            assertThat(log.isComplete()).isTrue();
        }
    }

    /** The log is intact but behind the state, because the disk lost synced writes or the log is an old copy. */
    @Test
    void repairContinuesWithoutMissingLastEntries() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1);
            append(log, 2);
        }
        byte[] whole = Files.readAllBytes(segment(0));
        Files.write(segment(0), Arrays.copyOf(whole, whole.length - ENTRY_BYTES));
        Files.writeString(state.resolve("store.db"), "state");
        Files.writeString(state.resolve("node.json"), "{\"nodeId\": \"a\", \"nodeId\": \"b\"}");
        assertThatThrownBy(() -> EntryLog.open(directory(), 2, new TestCipher()))
                .isInstanceOf(DamagedLogException.class);
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        assertThat(LogRepair.run(directory(), false, new PrintStream(out))).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("is intact", "last entries are missing");
        assertThat(state.resolve("store.db")).exists();

        assertThat(LogRepair.run(directory(), true, new PrintStream(out))).isZero();
        assertThat(state.resolve("store.db")).doesNotExist();
        try (EntryLog log = open()) {
            assertThat(log.lastIndex()).isEqualTo(1);
            assertThat(log.isComplete()).isFalse();
        }
    }

    @Test
    void repairRecreatesVoteFile() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1, 25);
        }
        Files.delete(VoteFile.path(directory()));
        assertThat(LogRepair.run(directory(), true, new PrintStream(PrintStream.nullOutputStream())))
                .isZero();
        try (EntryLog log = open()) {
            assertThat(log.currentTerm()).isEqualTo(3);
        }
    }

    @Test
    void repairMarksLogIncompleteIfOtherManagersExist() throws Exception {
        try (EntryLog log = open()) {
            append(log, 1);
            append(log, 2);
            log.vote(5, new byte[] {1});
        }
        Files.writeString(state.resolve("node.json"), """
                { "nodeId" : "a", "managers" : [
                  { "nodeId" : "a", "address" : "h:1" }, { "nodeId" : "b", "address" : "h:2" } ] }
                """);
        byte[] bytes = Files.readAllBytes(segment(0));
        bytes[bytes.length - 3] ^= 1;
        Files.write(segment(0), bytes);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(LogRepair.run(directory(), false, new PrintStream(out))).isEqualTo(1);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("the other managers send it again");
        assertThat(LogRepair.run(directory(), true, new PrintStream(out))).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("cannot vote");
        try (EntryLog log = open()) {
            assertThat(log.isComplete()).isFalse();
            assertThat(log.lastIndex()).isEqualTo(1);
            assertThat(log.currentTerm()).isEqualTo(5);
            assertThat(log.votedFor()).containsExactly(1);
            log.complete(log.highWaterMark());
        }
        try (EntryLog log = open()) {
            assertThat(log.isComplete()).isTrue();
        }
    }

    @Test
    void snapshotsReplaceDataEncryptedWithEarlierKey() throws Exception {
        TestCipher cipher = new TestCipher(1);
        try (EntryLog log = EntryLog.open(directory(), 0, cipher)) {
            append(log, 1, 2, 3);
            assertThat(log.hasOutdatedKey()).isFalse();
            cipher.rotate();
            assertThat(log.hasOutdatedKey()).isTrue();

            snapshot(log, 2, "two");
            assertThat(log.hasOutdatedKey())
                    .as("the old segment is kept because it contains entry 3")
                    .isTrue();
            append(log, 4);
            snapshot(log, 3, "three");
            assertThat(log.hasOutdatedKey()).isFalse();
        }
        try (EntryLog log = EntryLog.open(directory(), 0, new TestCipher(2))) {
            assertEntry(log, 3);
            assertEntry(log, 4);
            assertThat(log.snapshot().orElseThrow().size()).isEqualTo("three".length());
        }
    }
}
