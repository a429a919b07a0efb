package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.ORDINARY_USER;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** Tests errors that root cannot get. These are basic tests, because CI runs all other tests as root. */
@Tag("basic")
@Requires(ORDINARY_USER)
class OrdinaryUserIT {

    @Test
    void reportsUnwritableStateDirectoryInOneLine(@TempDir Path directory) {
        assertThat(directory.toFile().setReadOnly()).isTrue();
        Path foreign = directory.resolve("state");

        Result result = ProcessRunner.run(List.of(Distribution.built().skepd(), "--state-dir", foreign.toString()));

        assertThat(result.status()).isNotZero();
        assertThat(result.err().lines()).hasSize(1).first().asString().contains(foreign.toString());
    }
}
