package org.skep.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.protocol.file.FileRequest;
import org.skep.rpc.ChunkReader.PendingChunk;

class DownloadTest {

    private static final byte[] CONTENT = "0123456789".getBytes(StandardCharsets.US_ASCII);

    @Test
    void requestsFourChunksAhead() throws Exception {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        List<Integer> writtenAtRequest = new ArrayList<>();
        Download download = new Download(Download.reference(CONTENT), request -> {
            writtenAtRequest.add(target.size());
            return chunk(request, 1);
        });

        download.writeTo(target);

        assertThat(writtenAtRequest).containsExactly(0, 0, 0, 0, 0, 1, 2, 3, 4, 5);
        assertThat(target.toByteArray()).isEqualTo(CONTENT);
    }

    @Test
    void requestsTheLargeChunksOfAnOlderManagerOneAtATime() throws Exception {
        byte[] content = new byte[3 << 20];
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        List<Integer> writtenAtRequest = new ArrayList<>();
        Download download = new Download(Download.reference(content), request -> {
            writtenAtRequest.add(target.size());
            return () -> ByteString.copyFrom(content, (int) request.getOffset(), 1 << 20);
        });

        download.writeTo(target);

        assertThat(writtenAtRequest).containsExactly(0, 0, 1 << 20);
    }

    @Test
    void acceptsChunksOfDifferentSizes() throws Exception {
        Download download =
                new Download(Download.reference(CONTENT), request -> chunk(request, request.getOffset() == 0 ? 2 : 3));

        assertThat(download.content()).isEqualTo(CONTENT);
    }

    private static PendingChunk chunk(FileRequest request, int maxBytes) {
        int offset = (int) request.getOffset();
        return () -> ByteString.copyFrom(CONTENT, offset, Math.min(maxBytes, CONTENT.length - offset));
    }

    @Test
    void requestsNothingForAnEmptyFile() throws Exception {
        Download download = new Download(Download.reference(new byte[0]), request -> {
            throw new AssertionError("unexpected request: " + request);
        });

        assertThat(download.content()).isEmpty();
    }

    @Test
    void reportsTheErrorOfAChunk() {
        SkepException missing = SkepException.state("FILE_MISSING", "the manager does not have the file", "");
        Download download = new Download(
                Download.reference(CONTENT), request -> PendingChunk.of(CompletableFuture.failedStage(missing)));

        assertThatThrownBy(download::content).isSameAs(missing);
    }
}
