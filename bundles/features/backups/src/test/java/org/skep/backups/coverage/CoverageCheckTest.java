package org.skep.backups.coverage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.skep.api.check.Finding;
import org.skep.backups.SampleSwarm;

class CoverageCheckTest {

    private static List<Finding> checkConfigs(int count, byte[] data) {
        SampleSwarm swarm = new SampleSwarm();
        ByteString content = ByteString.copyFrom(data);
        for (int i = 0; i < count; i++) {
            swarm.add()
                    .getConfigBuilder()
                    .setId("c" + i)
                    .getSpecBuilder()
                    .setData(content)
                    .getAnnotationsBuilder()
                    .setName("c" + i);
        }
        return CoverageCheck.checkSize(swarm.backup().objects());
    }

    @Test
    @Tag("slow")
    void warnsOnlyIfTheCompressedStateIsTooLarge() {
        byte[] data = new byte[1_000_000];
        assertThat(checkConfigs(68, data)).isEmpty();

        new Random(1).nextBytes(data);
        assertThat(checkConfigs(50, data)).isEmpty();
        assertThat(checkConfigs(68, data)).singleElement().asString().contains("too large for a backup", "64MiB");
    }
}
