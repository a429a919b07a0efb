package org.skep.docker.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.docker.api.testing.PartialStub;
import org.skep.http.Exchange;
import org.skep.shell.budget.ResponseBudget;

class ReadHandlersTest {

    private static final int LIMIT = 1 << 20;

    private final ReadHandlers reads = new ReadHandlers(new ResponseBudget(LIMIT, () -> 0));
    private int sent;

    /** @param whileReading runs before the client has finished reading the response */
    private void get(byte[] response, Runnable whileReading) {
        Exchange exchange = PartialStub.of(
                Exchange.class, Map.of("path", args -> "/tasks", "rawQuery", args -> "", "answer", args -> {
                    whileReading.run();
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
        get(new byte[LIMIT], () -> assertThatThrownBy(() -> get(new byte[LIMIT]))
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
}
