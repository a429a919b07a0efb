package org.skep.agent.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers.Manager;

class ManagerPickerTest {

    private static final Manager A = new Manager("a", new Endpoint("10.0.0.1", 2377));
    private static final Manager B = new Manager("b", new Endpoint("10.0.0.2", 2377));
    private static final Manager C = new Manager("", new Endpoint("10.0.0.3", 2377));
    private static final List<Manager> ALL = List.of(A, B, C);

    private long nanos;
    private int draw;
    private final ManagerPicker picker = new ManagerPicker(() -> nanos, bound -> draw % bound);

    @Test
    void canPickAnyManager() {
        for (int i = 0; i < 3; i++) {
            draw = i;
            assertThat(picker.pick(ALL, "x")).contains(ALL.get(i));
        }
        assertThat(picker.pick(List.of(), "x")).isEmpty();
    }

    @Test
    void prefersOtherManagersOverItself() {
        assertThat(picker.pick(List.of(A, B), "a")).contains(B);
        assertThat(picker.pick(List.of(A), "a")).contains(A);
    }

    @Test
    void skipsFailedManagerDuringCooldown() {
        picker.recordFailure(A.address());
        assertThat(picker.pick(ALL, "x")).contains(B);
        advance(Duration.ofSeconds(11));
        assertThat(picker.pick(ALL, "x")).contains(A);
    }

    @Test
    void rotatesWhenAllManagersFailed() {
        picker.recordFailure(B.address());
        advance(Duration.ofSeconds(1));
        picker.recordFailure(A.address());
        advance(Duration.ofSeconds(1));
        picker.recordFailure(C.address());
        assertThat(picker.pick(ALL, "x")).contains(B);
        picker.recordFailure(B.address());
        advance(Duration.ofSeconds(1));
        assertThat(picker.pick(ALL, "x")).contains(A);
        picker.recordSuccess(A.address());
        assertThat(picker.pick(ALL, "x")).contains(A);
    }

    private void advance(Duration time) {
        nanos += time.toNanos();
    }
}
