package org.skep.itests;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;

/** Tests that run as a nested class of {@link SingleNodeIT}. Each class gets the node outside a swarm. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SharedNodeCases {

    final SkepNode node;

    SharedNodeCases(SkepNode node) {
        this.node = node;
    }

    @AfterAll
    void leaveLastSwarm() {
        node.leave();
    }
}
