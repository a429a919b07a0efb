package org.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.upgrade.PreviousRelease;
import org.skep.rules.NodeRules;

class TooOldNodeTest extends LocalSessionFixture {

    private FakeWorker connect(String version, int level) {
        NodeDescription.Builder description =
                FakeWorker.DESCRIPTION.toBuilder().setSkepVersion(version).setFeatureLevel(level);
        description.getEngineBuilder().addPluginsBuilder().setType("Runtime").setName("docker");
        FakeWorker worker = new FakeWorker(dispatcher, "n2", description.build());
        loops.settle();
        return worker;
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "0.3.0, 3", "0.6.0, 4"})
    void memberKeepsItsTasksAndGetsNoNewTasks(String version, int level) {
        worker("n2");
        create("t1", "n2", task -> task);

        FakeWorker old = connect(version, level);

        assertThat(old.closed).isEmpty();
        assertThat(kinds(old)).containsExactly("UPDATE task");
        assertThat(node("n2").getStatus().getState()).isEqualTo(NodeStatus.State.READY);
        assertThat(NodeRules.takesNewTasks(node("n2"))).isFalse();
        assertThat(node("n2").getDescription().getProblem()).contains(version + " is too old", "stop skepd");
    }

    @Test
    void joinIsRefusedUntilTheNodeRunsThePreviousRelease() {
        for (int attempt = 0; attempt < 2; attempt++) {
            FakeWorker old = connect("0.6.0", 4);
            assertThat(old.closed).singleElement().asString().contains("0.6.0 is too old");
            assertThat(old.assignments).isEmpty();
            assertThat(node("n2").getStatus().getState()).isEqualTo(NodeStatus.State.DOWN);
        }

        assertThat(connect(PreviousRelease.VERSION, 5).closed).isEmpty();
        assertThat(NodeRules.takesNewTasks(node("n2"))).isTrue();
    }
}
