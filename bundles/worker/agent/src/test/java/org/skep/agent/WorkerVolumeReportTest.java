package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Times;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;

/** Tests the size and the modification time that a worker reports for a volume. */
class WorkerVolumeReportTest extends WorkerTestBase {

    private static final int MEBIBYTE = 1 << 20;

    private Path volume;

    @BeforeEach
    void createVolume() throws IOException {
        volume = Files.createDirectories(stateDir.resolve("volumes/data"));
        FakeVolumes local = new FakeVolumes();
        local.root = volume.getParent();
        drivers.addVolumeDriver(local, Map.of("skep.driver", "local"));
        eventually("connected", manager::connected);
    }

    /** A change within the second in which a move has marked the copy must be visible. */
    @Test
    void reportsExactTimeOfNewestFileInSubdirectory() throws Exception {
        Instant newest = Instant.now()
                .plus(Duration.ofHours(1))
                .truncatedTo(ChronoUnit.SECONDS)
                .plusMillis(500);
        Path file = Files.createFile(
                Files.createDirectories(volume.resolve("base/1")).resolve("rows"));
        Files.setLastModifiedTime(file, FileTime.from(newest));

        assertThat(Times.instant(measure().getModifiedAt())).isEqualTo(newest);
    }

    /** Even root cannot read a file by a path that is longer than 4096 bytes. */
    @Test
    void reportsNoTimeIfPartOfTheVolumeCannotBeRead() throws Exception {
        String longPath = ("d".repeat(200) + "/").repeat(11);
        Path outside = stateDir.resolve("outside");
        Files.createDirectories(outside.resolve(longPath));
        Path inside = Files.createDirectories(volume.resolve(longPath)).resolve("inside");
        Files.move(outside, inside);
        try {
            VolumeData data = measure();

            assertThat(data.hasModifiedAt()).isFalse();
            assertThat(data.hasSizeBytes()).isTrue();
        } finally {
            Files.move(inside, outside);
        }
    }

    /** A move preserves holes and hard links, so they need no space on the destination. */
    @Test
    void sizeOmitsHolesAndRepeatedHardLinks() throws Exception {
        byte[] content = new byte[MEBIBYTE];
        new Random(1).nextBytes(content);
        Files.createLink(volume.resolve("link"), Files.write(volume.resolve("rows"), content));
        try (RandomAccessFile sparse =
                new RandomAccessFile(volume.resolve("sparse").toFile(), "rw")) {
            sparse.setLength(100L * MEBIBYTE);
        }

        assertThat(measure().getSizeBytes()).isBetween((long) MEBIBYTE, 2L * MEBIBYTE - 1);
    }

    @Test
    void measuresTheTargetIfTheVolumeIsALink() throws Exception {
        Path target = Files.move(volume, stateDir.resolve("other-disk"));
        Files.createSymbolicLink(volume, target);
        byte[] content = new byte[MEBIBYTE];
        new Random(1).nextBytes(content);
        Instant newest = Instant.now().plus(Duration.ofHours(1)).truncatedTo(ChronoUnit.SECONDS);
        Files.setLastModifiedTime(Files.write(target.resolve("rows"), content), FileTime.from(newest));

        VolumeData data = measure();

        assertThat(Times.instant(data.getModifiedAt())).isEqualTo(newest);
        assertThat(data.getSizeBytes()).isGreaterThanOrEqualTo(MEBIBYTE);
    }

    private VolumeData measure() throws Exception {
        FakeManager.Responses responses = manager.request(ReachRequest.newBuilder()
                .setVolumeQuery(VolumeQuery.newBuilder().addNames("data").setMeasure(true)));
        responses.end.get(60, TimeUnit.SECONDS);
        return responses.heard.get(0).getVolumeReport().getVolumesOrThrow("data");
    }
}
