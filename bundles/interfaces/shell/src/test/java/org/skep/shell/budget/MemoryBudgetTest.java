package org.skep.shell.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.skep.api.util.RequestMemory;

/** Tests the reservations for inputs. {@code TableRowLimitTest} tests those for responses. */
class MemoryBudgetTest {

    private static final int MIB = 1 << 20;

    private long nanos;
    private final MemoryBudget budget = new MemoryBudget(10 * MIB, () -> nanos);

    private void otherClientReserves(int bytes) {
        CompletableFuture.runAsync(() -> budget.reserve(new Object(), bytes, () -> null))
                .join();
    }

    @Test
    void refusesAnInputBeforeItsEnd() {
        ByteArrayInputStream input = new ByteArrayInputStream(new byte[20 * MIB]);

        try (MemoryBudget.Reservation request = budget.open()) {
            assertThatThrownBy(() -> RequestMemory.current().read(input, 64 * MIB))
                    .hasMessageContaining("more than the 10MiB that the heap of");
        }

        assertThat(input.available()).isGreaterThan(14 * MIB);
        otherClientReserves(10 * MIB);
    }

    @Test
    void commandThatHoldsItsInputIsNotCancelled() throws IOException {
        try (MemoryBudget.Reservation request = budget.open()) {
            RequestMemory.current().read(new ByteArrayInputStream(new byte[4 * MIB]), 64 * MIB);
            nanos = TimeUnit.HOURS.toNanos(1);

            otherClientReserves(5 * MIB);
            assertThatThrownBy(() -> otherClientReserves(7 * MIB)).hasMessageContaining("other clients are using");
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
        }
    }

    @Test
    void nestedReservationsAreOneRequest() {
        try (MemoryBudget.Reservation batch = budget.open()) {
            RequestMemory.current().reserve(6 * MIB);

            assertThatThrownBy(() -> budget.reserve(new Object(), 6 * MIB, () -> null))
                    .hasMessageContaining("too large for this node");
        }
    }

    @Test
    void temporaryWorkReleasesItsMemory() {
        try (MemoryBudget.Reservation request = budget.open()) {
            RequestMemory.current().releaseAfter(() -> {
                RequestMemory.current().reserve(6 * MIB);
                assertThatThrownBy(() -> otherClientReserves(6 * MIB)).hasMessageContaining("other clients");
                return null;
            });

            otherClientReserves(10 * MIB);
        }
    }
}
