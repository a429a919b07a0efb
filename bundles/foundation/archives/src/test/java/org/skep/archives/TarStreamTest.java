package org.skep.archives;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class TarStreamTest {
    @Test
    void uncheckedFailureIsNotTheEndOfTheArchive() throws IOException {
        try (InputStream archive = TarStream.of(out -> {
            out.write(1);
            throw new IllegalArgumentException("the name is too long");
        })) {
            assertThatThrownBy(archive::readAllBytes)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("the name is too long");
        }
    }
}
