package org.skep.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseBodyTest {

    @ParameterizedTest
    @ValueSource(strings = {"8000000000000000", "ffffffffffffffff", "10000000000000000", "-1"})
    void rejectsChunkSizeOutOfRange(String size) {
        ResponseBody body = chunked(size + "\r\nabc");

        assertThatThrownBy(body::read)
                .isInstanceOf(IOException.class)
                .hasMessage("the response has the invalid chunk size \"" + size + "\"");
    }

    @Test
    void acceptsLargestChunkSize() throws IOException {
        ResponseBody body = chunked("7fffffffffffffff\r\nabc");

        assertThat(new String(body.readNBytes(3), StandardCharsets.US_ASCII)).isEqualTo("abc");
    }

    private static ResponseBody chunked(String encoded) {
        return ResponseBody.chunked(new ByteArrayInputStream(encoded.getBytes(StandardCharsets.US_ASCII)));
    }
}
