package org.skep.command.support.completion;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.Fakes;

class NameCandidatesTest {

    private final FakeControl control = new FakeControl();

    @Test
    void completesNodeNames() {
        control.nodes.add(Fakes.node());
        assertThat(new NodeNames(control)).containsExactly("host1", "self");
        control.nodes.add(Fakes.node("node2aaaaaaaaaaaaaaaaaaaa", "host1", false));
        assertThat(new NodeNames(control))
                .as("a host name that two nodes share is replaced with their IDs")
                .containsExactly(Fakes.NODE, "node2aaaaaaaaaaaaaaaaaaaa", "self");
    }

    @Test
    void completesConstraints() {
        control.nodes.add(Fakes.node());
        control.nodes.add(Fakes.node("node2aaaaaaaaaaaaaaaaaaaa", "host2", false));

        assertThat(new Constraints(control)).contains("node.hostname==host2", "node.role==manager");
    }
}
