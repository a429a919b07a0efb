package org.skep.volumes.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RsyncTest {

    @TempDir
    Path root;

    @Test
    void namesMissingRsync() {
        assertThatThrownBy(() -> Rsync.requireInstalled(root.toString())).hasMessage("rsync is not installed");
    }
}
