package org.skep.control.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.check.Finding;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.access.UserRole;
import org.skep.store.testing.TestStore;

class OperatorCheckTest {

    private static List<Finding> check(ClusterSpec.Builder spec, UserRole role) {
        Cluster.Builder cluster = Cluster.newBuilder().setId("cluster").setSpec(spec);
        cluster.getAccessBuilder().addUsersBuilder().setName("ann").setRole(role);
        TestStore store = new TestStore(Clock.systemUTC());
        store.write(tx -> tx.create(cluster.build()));
        return OperatorCheck.check(store.view());
    }

    @Test
    void namesTheCommandUntilAnAdminHasChosen() {
        assertThat(check(ClusterSpec.newBuilder(), UserRole.USER_ROLE_OPERATOR))
                .singleElement()
                .extracting(Finding::fix)
                .asString()
                .contains("swarm update --restrict-operators");
        assertThat(check(ClusterSpec.newBuilder().setRestrictOperators(false), UserRole.USER_ROLE_OPERATOR))
                .isEmpty();
    }

    @Test
    void swarmWithoutOperatorsHasNoFinding() {
        assertThat(check(ClusterSpec.newBuilder(), UserRole.USER_ROLE_VIEWER)).isEmpty();
    }
}
