package org.skep.docker.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.docker.api.testing.PartialStub;
import org.skep.http.Exchange;
import org.skep.shell.budget.MemoryBudget;

class ReadHandlersTest {

    private static final int LIMIT = 1 << 20;

    private final ReadHandlers reads = new ReadHandlers(new MemoryBudget(LIMIT, () -> 0));
    private int sent;

    /** @param whileReading runs as another client, before the client has finished reading the response */
    private void get(byte[] response, Runnable whileReading) {
        Exchange exchange = PartialStub.of(
                Exchange.class, Map.of("path", args -> "/tasks", "rawQuery", args -> "", "answer", args -> {
                    CompletableFuture.runAsync(whileReading).join();
                    sent++;
                    return null;
                }));
        ApiCall call = new ApiCall(new DefaultHeadersExchange(exchange, Map.of()), ApiPath.of("/tasks"), List.of());
        try {
            reads.encoded(request -> response).handle(call);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void get(byte[] response) {
        get(response, () -> {});
    }

    @Test
    void rejectsLargeResponseUntilOtherClientHasFinished() {
        get(
                new byte[LIMIT],
                () -> assertThatThrownBy(() -> get(new byte[LIMIT]))
                        .isInstanceOfSatisfying(
                                SkepException.class,
                                e -> assertThat(ErrorResponse.of(e).status()).isEqualTo(503))
                        .hasMessageContaining("other clients are using"));
        assertThat(sent).isEqualTo(1);

        get(new byte[LIMIT]);
        assertThat(sent).isEqualTo(2);
    }

    @Test
    void sendsSharedAndSmallResponsesAboveLimit() {
        byte[] shared = new byte[LIMIT];

        get(shared, () -> {
            get(shared);
            get(new byte[100]);
        });

        assertThat(sent).isEqualTo(3);
    }

    @Test
    void refusesALargeListBeforeItEncodesAnyObject() {
        List<BytesValue> objects = Collections.nCopies(16, BytesValue.of(ByteString.copyFrom(new byte[LIMIT / 16])));
        List<BytesValue> encoded = new ArrayList<>();

        assertThatThrownBy(() -> reads.encodeList(objects, encoded::add))
                .hasMessageContaining("is too large for this node");
        assertThat(encoded).isEmpty();
        assertThat(reads.encodeList(objects.subList(0, 2), encoded::add))
                .asString()
                .isEqualTo("[true,true]\n");
    }
}
