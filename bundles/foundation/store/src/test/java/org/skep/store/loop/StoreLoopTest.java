package org.skep.store.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

class StoreLoopTest {

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());
    private final Recorder recorder = new Recorder();

    private StoreLoop start() {
        StoreLoop loop = new StoreLoop(loops.open("test"), store, EnumSet.of(Kind.NODE), recorder);
        loops.settle();
        return loop;
    }

    private void node(String id) {
        store.write(tx -> tx.create(Node.newBuilder().setId(id).build()));
    }

    @Test
    void startsWithResync() {
        node("n1");
        start();

        assertThat(recorder.calls).containsExactly("resync 1");
    }

    @Test
    void batchesConcurrentChanges() {
        start();
        node("n1");
        node("n2");
        loops.settle();
        node("n3");
        loops.settle();

        assertThat(recorder.calls).containsExactly("resync 0", "changed n1 n2", "changed n3");
    }

    @Test
    void resyncsInsteadOfQueuingWithoutLimit() {
        start();
        store.write(tx -> IntStream.rangeClosed(0, 10_000)
                .forEach(i -> tx.create(Node.newBuilder().setId("many" + i).build())));
        node("n1");
        loops.settle();
        node("n2");
        loops.settle();

        assertThat(recorder.calls).containsExactly("resync 0", "resync 10002", "changed n2");
    }

    @Test
    void resyncsWithBackoffAfterFailure() {
        start();
        recorder.failure = SkepException.resource("LOG_UNWRITABLE", "the disk is full", "", null);
        node("n1");
        loops.settle();
        node("n2");
        loops.settle();
        assertThat(recorder.calls).containsExactly("resync 0", "changed n1");
        loops.advance(Duration.ofMillis(250));
        assertThat(recorder.calls).hasSize(3);
        loops.advance(Duration.ofMillis(499));
        assertThat(recorder.calls).hasSize(3);
        recorder.failure = null;
        loops.advance(Duration.ofMillis(1));
        assertThat(recorder.calls).endsWith("resync 2");
        node("n3");
        loops.settle();
        assertThat(recorder.calls).endsWith("changed n3");
    }

    @Test
    void retriesFailedResync() {
        recorder.failure = new IllegalStateException("defect");
        start();
        recorder.failure = null;
        loops.advance(Duration.ofSeconds(1));

        assertThat(recorder.calls).containsExactly("resync 0", "resync 0");
    }

    @Test
    void survivesLinkageError() {
        start();
        recorder.timers.after(Duration.ofSeconds(1), () -> {
            throw new NoClassDefFoundError("org/example/Missing");
        });
        loops.advance(Duration.ofSeconds(2));

        assertThat(recorder.calls).containsExactly("resync 0", "resync 0");
    }

    @Test
    void discardsTimersAfterResync() {
        start();
        List<String> fired = new ArrayList<>();
        recorder.timers.after(Duration.ofSeconds(10), () -> fired.add("old"));
        recorder.timers.after(Duration.ofSeconds(1), () -> {
            throw SkepException.state("NO_LEADER", "no leader", "");
        });
        loops.advance(Duration.ofSeconds(2));
        recorder.timers.after(Duration.ofSeconds(10), () -> fired.add("new"));
        loops.advance(Duration.ofSeconds(20));

        assertThat(fired).containsExactly("new");
        assertThat(recorder.calls).containsExactly("resync 0", "resync 0");
    }

    @Test
    void keepsNoViewBetweenChanges() {
        start();
        node("n1");
        loops.settle();
        store.write(tx -> tx.create(Task.newBuilder().setId("unwatched").build()));

        assertThat(recorder.calls).endsWith("changed n1");
        eventually("the old view is garbage collected", () -> {
            System.gc();
            return recorder.lastView.get() == null;
        });
    }

    @Test
    void deliversNothingAfterClose() {
        start().close();
        node("n1");
        loops.settle();

        assertThat(recorder.calls).containsExactly("resync 0");
    }

    private static final class Recorder implements Reconciler {

        private final List<String> calls = new ArrayList<>();
        private RuntimeException failure;
        private Timers timers;
        private WeakReference<View> lastView;

        @Override
        public void attach(Timers clock) {
            timers = clock;
        }

        @Override
        public void resync(View view) {
            record("resync " + view.nodes().size());
        }

        @Override
        public void changed(View view, List<Change> changes) {
            lastView = new WeakReference<>(view);
            record("changed "
                    + String.join(" ", changes.stream().map(Change::id).toList()));
        }

        private void record(String call) {
            calls.add(call);
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** The loop of an earlier leadership may finish its plan when this manager is the leader again. */
    @Test
    void closedLoopWritesNoBatch() {
        List<Node> plan = List.of(Node.newBuilder().setId("stale").build());

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> Batches.update(store, plan, Transaction::create))
                    .isInstanceOf(InterruptedException.class);
        } finally {
            Thread.interrupted();
        }

        assertThat(store.view().nodes().all()).isEmpty();
    }
}
