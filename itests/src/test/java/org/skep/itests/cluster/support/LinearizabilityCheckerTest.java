package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.skep.itests.cluster.support.RegisterOperation.Kind;
import org.skep.itests.cluster.support.RegisterOperation.Outcome;

/** The checker accepts linearizable histories and rejects all others. */
class LinearizabilityCheckerTest {

    private final List<RegisterOperation> history = new ArrayList<>();
    private int clients;

    private void addOperation(long startTime, long endTime, Kind kind, String value, Outcome outcome) {
        history.add(new RegisterOperation(clients++, "r", kind, value, outcome, startTime, endTime));
    }

    private void addSuccess(long startTime, long endTime, Kind kind, String value) {
        addOperation(startTime, endTime, kind, value, Outcome.DONE);
    }

    private boolean isLinearizable() {
        return LinearizabilityChecker.findViolation(history).isEmpty();
    }

    @Test
    void acceptsSequentialHistory() {
        addSuccess(0, 1, Kind.READ, null);
        addSuccess(2, 3, Kind.CREATE, "a");
        addSuccess(4, 5, Kind.READ, "a");
        addOperation(6, 7, Kind.CREATE, "b", Outcome.REFUSED);
        addSuccess(8, 9, Kind.WRITE, "c");
        addSuccess(10, 11, Kind.READ, "c");
        addSuccess(12, 13, Kind.REMOVE, null);
        addOperation(14, 15, Kind.REMOVE, null, Outcome.REFUSED);

        assertThat(isLinearizable()).isTrue();
    }

    @Test
    void acceptsOverlappingOperationsInEitherOrder() {
        addSuccess(0, 10, Kind.WRITE, "a");
        addSuccess(0, 10, Kind.WRITE, "b");
        addSuccess(2, 4, Kind.READ, "b");
        addSuccess(5, 7, Kind.READ, "a");

        assertThat(isLinearizable()).isTrue();
    }

    @Test
    void rejectsNonMonotonicReads() {
        addSuccess(0, 10, Kind.WRITE, "a");
        addSuccess(2, 4, Kind.READ, "a");
        addSuccess(5, 7, Kind.READ, null);

        assertThat(isLinearizable()).isFalse();
    }

    @Test
    void rejectsStaleRead() {
        addSuccess(0, 1, Kind.WRITE, "a");
        addSuccess(2, 3, Kind.WRITE, "b");
        addSuccess(4, 5, Kind.READ, "a");

        assertThat(isLinearizable()).isFalse();
    }

    @Test
    void rejectsLostWrite() {
        addSuccess(0, 1, Kind.CREATE, "a");
        addSuccess(2, 3, Kind.READ, null);

        assertThat(isLinearizable()).isFalse();
    }

    @Test
    void unacknowledgedWriteMayApplyLateOrNever() {
        addOperation(0, RegisterOperation.NEVER, Kind.WRITE, "a", Outcome.UNKNOWN);
        addSuccess(1, 2, Kind.WRITE, "b");
        addSuccess(3, 4, Kind.READ, "b");
        assertThat(isLinearizable()).as("before the write takes effect").isTrue();

        addSuccess(5, 6, Kind.READ, "a");
        assertThat(isLinearizable()).as("late").isTrue();

        addSuccess(7, 8, Kind.READ, "b");
        assertThat(isLinearizable()).as("the write takes effect only once").isFalse();
    }

    @Test
    void rejectsCreateThatAppliesTwice() {
        addOperation(0, RegisterOperation.NEVER, Kind.CREATE, "a", Outcome.UNKNOWN);
        addSuccess(1, 2, Kind.READ, "a");
        addSuccess(3, 4, Kind.REMOVE, null);
        addSuccess(5, 6, Kind.READ, "a");

        assertThat(isLinearizable()).isFalse();
    }

    @Test
    void rejectsTwoSuccessfulCreatesOfOneName() {
        addSuccess(0, 5, Kind.CREATE, "a");
        addSuccess(1, 6, Kind.CREATE, "b");

        assertThat(isLinearizable()).isFalse();
    }

    @Test
    void acceptsOverlappingRemovalsOfOneObject() {
        addSuccess(0, 1, Kind.CREATE, "a");
        addSuccess(2, 4, Kind.REMOVE, null);
        addSuccess(3, 9, Kind.REMOVE, null);
        assertThat(isLinearizable()).isTrue();

        addSuccess(5, 6, Kind.REMOVE, null);
        assertThat(isLinearizable())
                .as("a removal that began after the object was gone")
                .isFalse();
    }

    @Test
    void rejectsRemovalThatLeavesTheObject() {
        addSuccess(0, 1, Kind.CREATE, "a");
        addSuccess(2, 4, Kind.REMOVE, null);
        addSuccess(3, 9, Kind.REMOVE, null);
        addSuccess(5, 6, Kind.READ, "a");

        assertThat(isLinearizable()).isFalse();
    }

    @Test
    void rejectsUnjustifiedRejection() {
        addSuccess(0, 1, Kind.CREATE, "a");
        addSuccess(2, 3, Kind.REMOVE, null);
        addOperation(4, 5, Kind.CREATE, "b", Outcome.REFUSED);

        assertThat(isLinearizable()).isFalse();
    }

    @Test
    void rejectsWriteByDeposedLeader() {
        addSuccess(0, 1, Kind.WRITE, "old");
        addSuccess(2, 3, Kind.WRITE, "new");
        addSuccess(4, 6, Kind.WRITE, "split");
        addSuccess(7, 8, Kind.READ, "new");

        assertThat(isLinearizable()).isFalse();
    }

    /**
     * A register is created and removed repeatedly. Every third write gets no response, and takes effect late or never.
     */
    @RepeatedTest(20)
    void acceptsManyUnacknowledgedWrites(RepetitionInfo repetition) {
        Random random = new Random(repetition.getCurrentRepetition());
        String value = null;
        long time = 0;
        for (int i = 0; i < 300; i++) {
            time += 10;
            long startTime = time - random.nextInt(25);
            long endTime = time + random.nextInt(25);
            Kind kind = List.of(Kind.CREATE, Kind.REMOVE, Kind.READ).get(random.nextInt(3));
            boolean lost = kind != Kind.READ && random.nextInt(3) == 0;
            boolean takesEffect = !lost || random.nextBoolean();
            Outcome outcome =
                    kind == Kind.READ || (kind == Kind.CREATE) == (value == null) ? Outcome.DONE : Outcome.REFUSED;
            String own = kind == Kind.CREATE ? "v" + i : kind == Kind.READ ? value : null;
            addOperation(
                    startTime, lost ? RegisterOperation.NEVER : endTime, kind, own, lost ? Outcome.UNKNOWN : outcome);
            if (takesEffect && outcome == Outcome.DONE && kind != Kind.READ) {
                value = own;
            }
        }
        assertThat(isLinearizable()).isTrue();

        addSuccess(time + 100, time + 101, Kind.READ, "lie");
        assertThat(isLinearizable()).isFalse();
    }

    /**
     * A history of a correct register with overlapping clients is accepted, and is rejected after one read is
     * corrupted.
     */
    @RepeatedTest(20)
    void checksRandomHistories(RepetitionInfo repetition) {
        Random random = new Random(repetition.getCurrentRepetition());
        String value = null;
        long time = 0;
        List<Integer> reads = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            time += 10;
            long startTime = time - random.nextInt(25);
            long endTime = time + random.nextInt(25);
            if (random.nextInt(3) == 0) {
                value = "v" + i;
                boolean lost = random.nextInt(10) == 0;
                addOperation(
                        startTime,
                        lost ? RegisterOperation.NEVER : endTime,
                        Kind.WRITE,
                        value,
                        lost ? Outcome.UNKNOWN : Outcome.DONE);
            } else {
                reads.add(i);
                addSuccess(startTime, endTime, Kind.READ, value);
            }
        }
        assertThat(isLinearizable()).isTrue();

        int corrupted = reads.get(random.nextInt(reads.size()));
        RegisterOperation truth = history.get(corrupted);
        history.set(
                corrupted,
                new RegisterOperation(
                        truth.client(), "r", Kind.READ, "lie", Outcome.DONE, truth.startTime(), truth.endTime()));
        assertThat(isLinearizable()).isFalse();
    }
}
