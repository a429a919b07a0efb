package org.skep.rpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairQuotaTest {

    private final FairQuota quota = new FairQuota(new FairQuota.Limits(10, 6));
    private final List<String> evicted = new ArrayList<>();

    private FairQuota.Lease lease(String address, String name) {
        return quota.newLease(address, () -> evicted.add(name));
    }

    @Test
    void enforcesPerAddressLimit() {
        assertThat(lease("a", "1").acquire(6)).isTrue();
        assertThat(lease("a", "2").acquire(1)).isFalse();
        assertThat(lease("b", "3").acquire(4)).isTrue();
    }

    @Test
    void releasedAmountCanBeAcquiredAgain() {
        FairQuota.Lease lease = lease("a", "1");
        lease.acquire(6);

        lease.release();
        lease.release();

        assertThat(lease.acquire(6)).isTrue();
        assertThat(lease("b", "2").acquire(4)).isTrue();
    }

    @Test
    void evictsLargestLeaseOfHeaviestAddress() {
        FairQuota.Lease small = lease("a", "small");
        small.acquire(2);
        FairQuota.Lease large = lease("a", "large");
        large.acquire(3);
        lease("b", "other").acquire(4);

        assertThat(lease("c", "new").acquire(2)).isTrue();

        assertThat(evicted).containsExactly("large");
        assertThat(large.acquire(1)).as("an evicted lease cannot acquire more").isFalse();
        assertThat(small.acquire(1)).isTrue();
    }

    @Test
    void rejectsHeaviestAddressWhenExhausted() {
        lease("a", "1").acquire(5);
        lease("b", "2").acquire(5);

        assertThat(lease("a", "3").acquire(1)).isFalse();
        assertThat(lease("b", "4").acquire(1)).isFalse();
        assertThat(evicted).isEmpty();
    }
}
