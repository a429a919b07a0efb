package org.skep.images.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChunkLimiterTest {

    private final ChunkLimiter limiter = new ChunkLimiter(2);
    private final List<String> started = new ArrayList<>();

    private Runnable submit(String name) {
        Runnable request = () -> started.add(name);
        limiter.submit(request);
        return request;
    }

    @Test
    void startsWaitingRequestsInOrderAndSkipsCancelledRequests() {
        Runnable first = submit("first");
        submit("second");
        Runnable cancelled = submit("cancelled");
        submit("third");
        submit("fourth");

        limiter.finish(cancelled);
        assertThat(started).containsExactly("first", "second");

        limiter.finish(first);
        assertThat(started).containsExactly("first", "second", "third");
    }
}
