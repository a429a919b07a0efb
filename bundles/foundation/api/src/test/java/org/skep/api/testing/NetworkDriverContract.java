package org.skep.api.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;

/** The contract tests for network drivers. Extend this class, and supply the driver and its networks. */
public abstract class NetworkDriverContract {

    /** Returns the driver under test. Repeated calls return the same instance. */
    protected abstract NetworkDriver driver();

    /** Returns a new driver, as after a daemon crash and restart. {@link #driver} must return it from then on. */
    protected abstract NetworkDriver restarted();

    /**
     * Returns a network that can be created on this host. Each call returns a new one if the driver supports several.
     */
    protected abstract NetworkDescription network();

    @Test
    void acceptsValidNetwork() {
        assertThatCode(() -> driver().validate(network())).doesNotThrowAnyException();
    }

    @Test
    void rejectsUnknownOption() {
        NetworkDescription good = network();
        NetworkDescription bad = new NetworkDescription(
                good.id(),
                good.name(),
                Map.of("colour", "blue"),
                good.labels(),
                good.subnets(),
                good.internal(),
                good.ipv6());
        assertThatThrownBy(() -> driver().validate(bad))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("colour")
                .hasMessageNotContaining("\n");
    }

    @Test
    void isIdempotent() throws Exception {
        NetworkDescription network = network();
        String name = driver().ensure(network);
        assertThat(name).isNotBlank();
        assertThat(driver().ensure(network)).isEqualTo(name);
        driver().release(network);
        driver().release(network);
        driver().release(network());
    }

    @Test
    void recreatesNetworkAfterRelease() throws Exception {
        NetworkDescription network = network();
        String name = driver().ensure(network);
        driver().release(network);
        assertThat(driver().ensure(network)).isEqualTo(name);
        driver().release(network);
    }

    @Test
    void createsNetworksConcurrently() throws Exception {
        List<Callable<String>> calls = Stream.generate(this::network)
                .limit(3)
                .<Callable<String>>map(network -> () -> {
                    String name = driver().ensure(network);
                    driver().release(network);
                    return name;
                })
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(calls.size());
        try {
            for (Future<String> name : threads.invokeAll(calls)) {
                assertThat(name.get()).isNotBlank();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void survivesARestart() throws Exception {
        NetworkDescription network = network();
        String name = driver().ensure(network);
        assertThat(restarted().ensure(network)).isEqualTo(name);
        restarted().release(network);
    }

    @Test
    void preservesInterruptFlag() throws Exception {
        NetworkDescription network = network();
        driver().ensure(network);
        Thread.currentThread().interrupt();
        try {
            driver().release(network);
        } catch (SkepException brokenOff) {
            assertThat(brokenOff.getMessage()).isNotBlank();
        }
        assertThat(Thread.interrupted()).isTrue();
        driver().release(network);
    }
}
