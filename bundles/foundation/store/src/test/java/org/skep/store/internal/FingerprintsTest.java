package org.skep.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class FingerprintsTest {

    private final StoreState state = state(
            Tables.EMPTY.with(TransactionTest.config("c1", "colour")).with(TransactionTest.config("c2", "shape")));

    private static StoreState state(Tables tables) {
        return new StoreState(7, 6, "p", 2, tables);
    }

    @Test
    void digestIsIndependentOfHistory() throws IOException {
        StoreState another = state(
                Tables.EMPTY.with(TransactionTest.config("c2", "shape")).with(TransactionTest.config("c1", "colour")));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        Snapshots.write(state, snapshot);

        assertThat(Fingerprints.of(another)).isEqualTo(Fingerprints.of(state));
        assertThat(Fingerprints.of(Snapshots.read(new ByteArrayInputStream(snapshot.toByteArray()))))
                .isEqualTo(Fingerprints.of(state));
    }

    @Test
    void digestChangesWithAnyDifference() {
        StoreState more = state(state.tables().with(TransactionTest.config("c3", "size")));
        StoreState other = state(state.tables().with(TransactionTest.config("c2", "form")));

        assertThat(Fingerprints.of(more).digest())
                .isNotEqualTo(Fingerprints.of(state).digest());
        assertThat(Fingerprints.of(other).digest())
                .isNotEqualTo(Fingerprints.of(state).digest());
    }
}
