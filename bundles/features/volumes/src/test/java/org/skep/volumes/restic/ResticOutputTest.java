package org.skep.volumes.restic;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResticOutputTest {

    @Test
    void usesResticsReasonForAFileThatItCouldNotRead() {
        ResticOutput output = new ResticOutput();

        output.add("error: lstat _data/app.db-journal: no such file or directory");
        output.add("processed 6 files, 1.500 KiB in 0:00");
        assertThat(output.onlyFilesVanished()).isTrue();
        assertThat(output.processedBytes()).isEqualTo(1536);

        output.add("error: read _data/app.db: input/output error");
        assertThat(output.onlyFilesVanished()).isFalse();
        assertThat(output.fileError()).isEqualTo("read _data/app.db: input/output error");
    }
}
