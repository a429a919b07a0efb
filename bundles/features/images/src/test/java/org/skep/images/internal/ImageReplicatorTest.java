package org.skep.images.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Timers;
import org.skep.store.testing.TestStore;

class ImageReplicatorTest extends ImageStoreFixture {

    private static final byte[] LAYER = bytes("layer");

    private final List<Timers.Step> scheduled = new ArrayList<>();
    private ImageReplicator replicator;

    @BeforeEach
    void attach() {
        replicator = new ImageReplicator(first.store, first.uploads);
        replicator.attach(new Timers() {
            @Override
            public Instant now() {
                return now;
            }

            @Override
            public Timer after(Duration delay, Step step) {
                scheduled.add(step);
                return () -> scheduled.remove(step);
            }
        });
    }

    private void resync() throws InterruptedException {
        scheduled.clear();
        replicator.resync(new TestStore(Clock.systemUTC()).view());
        first.store.blobs().onUse(replicator::scheduleCleanup);
    }

    private void runCleanupAfter(Duration time) throws InterruptedException {
        now = now.plus(time);
        assertThat(scheduled).hasSize(1);
        scheduled.remove(0).run();
    }

    @Test
    void emptyStoreHasNoTimer() throws Exception {
        resync();

        assertThat(scheduled).isEmpty();
    }

    @Test
    void cleansUpUntilAnAbandonedUploadIsGone() throws Exception {
        resync();
        first.uploads.suspend("id", first.store.startUpload());

        runCleanupAfter(Duration.ofMinutes(5));
        runCleanupAfter(Duration.ofMinutes(6));

        assertThat(scheduled).isEmpty();
    }

    @Test
    void cleansUpUntilABlobFromBeforeTheStartIsGone() throws Exception {
        first.upload(LAYER);
        resync();

        runCleanupAfter(Duration.ofMinutes(5));
        runCleanupAfter(BlobDirectory.GRACE_PERIOD);

        assertThat(first.has(LAYER)).isFalse();
        assertThat(scheduled).isEmpty();
    }

    @Test
    void keepsCleaningUpWhileAnImageIsStored() throws Exception {
        resync();
        push("app:1", LAYER);

        runCleanupAfter(Duration.ofDays(1));

        assertThat(scheduled).hasSize(1);
    }
}
