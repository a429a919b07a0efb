package org.skep.shell.render;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.shell.TestSession;
import org.skep.shell.budget.MemoryBudget;

class TableRowLimitTest {

    private long nanos;
    private final OutcomeRenderer renderer = new OutcomeRenderer(new MemoryBudget(1 << 20, () -> nanos));

    /**
     * Prints a table, and returns the number of lines.
     *
     * @param whilePrinting runs for each row, before the table is finished
     */
    private long print(int rows, Runnable whilePrinting) {
        Column<String> column = Column.of("ID", "ID", row -> {
            whilePrinting.run();
            return row;
        });
        Outcome table = Outcome.table(List.of(column), Collections.nCopies(rows, "a"), new ListOptions());
        TestSession client = new TestSession();
        try {
            renderer.render(table, client.session(new byte[0]));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return client.stdout().lines().count();
    }

    @Test
    void rejectsLargeTableUntilOtherClientHasFinished() {
        boolean[] checked = {false};
        long lines = print(2000, () -> {
            if (!checked[0]) {
                checked[0] = true;
                assertThatThrownBy(() -> CompletableFuture.supplyAsync(() -> print(1001, () -> {}))
                                .join())
                        .cause()
                        .isInstanceOf(SkepException.class)
                        .hasMessageContaining("other clients are using");
                assertThat(print(100, () -> {})).isEqualTo(101);
            }
        });

        assertThat(lines).isEqualTo(2001);
        assertThat(print(1001, () -> {})).isEqualTo(1002);
    }

    @Test
    void rejectsTableAboveLimitBeforeFormattingIt() {
        assertThatThrownBy(() -> print(3000, () -> {
                    throw new AssertionError("a row was formatted");
                }))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("is too large for this node");
    }

    @Test
    void slowClientFailsWhenAnotherClientNeedsTheMemory() {
        Runnable otherClientAfterTimeout = () -> {
            if (nanos == 0) {
                nanos = TimeUnit.SECONDS.toNanos(30);
                // Unlike get(), join() does not end when this thread is interrupted.
                long lines = CompletableFuture.supplyAsync(() -> print(1001, () -> {}))
                        .join();
                assertThat(lines).isEqualTo(1002);
            }
        };

        assertThatThrownBy(() -> print(2000, otherClientAfterTimeout))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("the output is incomplete");
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void slowClientContinuesWhileThereIsRoom() {
        long lines = print(1000, () -> {
            if (nanos == 0) {
                nanos = TimeUnit.HOURS.toNanos(1);
                assertThat(print(1000, () -> {})).isEqualTo(1001);
            }
        });

        assertThat(lines).isEqualTo(1001);
    }
}
