package org.skep.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.SourceDirectory;

class EmptyVolumeTest {
    @ParameterizedTest
    @CsvSource({"100, 159, false", "100, 0, false", "100, 875, false", "101, 159, true"})
    void copyIsRecognizedByTheSecondOfItsLastChange(long seconds, int nanos, boolean hasDisappeared) {
        assertThat(HostPaths.hasDisappeared(
                        directory("1", 100, 159), HostPathState.PATH_EMPTY, directory("2", seconds, nanos)))
                .isEqualTo(hasDisappeared);
    }

    private static SourceDirectory directory(String inode, long seconds, int nanos) {
        return SourceDirectory.newBuilder()
                .setInode(inode)
                .setEmptySince(Timestamp.newBuilder().setSeconds(seconds).setNanos(nanos))
                .build();
    }
}
