package org.skep.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.http.Connection;

class HttpCallTest {

    @ParameterizedTest
    @ValueSource(strings = {"8000000000000000", "ffffffffffffffff", "10000000000000000", "-1"})
    void rejectsChunkSizeOutOfRange(String size) throws IOException {
        InputStream body = chunked(size + "\r\nabc");

        assertThatThrownBy(body::read).isInstanceOf(IOException.class);
    }

    @Test
    void acceptsLargestChunkSizeAndClosesWithoutReadingTheRest() throws IOException {
        try (InputStream body = chunked("7fffffffffffffff\r\nabc")) {
            assertThat(body.readNBytes(3)).asString().isEqualTo("abc");
        }
    }

    @Test
    void limitOfHeadDoesNotApplyToChunks() throws IOException {
        assertThat(chunked("1\r\na\r\n".repeat(20_000) + "0\r\n\r\n").readAllBytes())
                .hasSize(20_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3\r\nab", "3\r\nabc\r\n"})
    void rejectsTruncatedBody(String encoded) throws IOException {
        assertThatThrownBy(chunked(encoded)::readAllBytes).isInstanceOf(IOException.class);
    }

    private static InputStream chunked(String encoded) throws IOException {
        InputStream response =
                new ByteArrayInputStream(("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + encoded)
                        .getBytes(StandardCharsets.US_ASCII));
        HttpCall call = new HttpCall(
                new Connection() {
                    @Override
                    public int read(byte[] buffer, int offset, int length) throws IOException {
                        return response.read(buffer, offset, length);
                    }

                    @Override
                    public void write(byte[] buffer, int offset, int length) {}

                    @Override
                    public void endOutput() {}

                    @Override
                    public void close() {}
                },
                () -> {});
        return call.body(call.head());
    }
}
