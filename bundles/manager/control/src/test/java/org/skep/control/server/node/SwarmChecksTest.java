package org.skep.control.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.api.check.Finding;
import org.skep.control.server.ManagerFixture;
import org.skep.control.testing.FakeConsensus;
import org.skep.protocol.Node;
import org.skep.protocol.Service;

class SwarmChecksTest {

    private final ManagerFixture manager = ManagerFixture.leading();

    private List<String> managerProblems(FakeConsensus consensus) {
        return ManagerCheck.check(consensus.status(), manager.store.view()).stream()
                .map(finding -> finding.error() + " " + finding.problem())
                .toList();
    }

    @Test
    void checksTheNumberOfManagers() {
        FakeConsensus consensus = new FakeConsensus("a");
        assertThat(managerProblems(consensus)).isEmpty();
        Stream.of("a", "b", "c").forEach(id -> manager.givenNode(id, id));
        assertThat(managerProblems(consensus)).containsExactly("false the swarm has only one manager");
        assertThat(managerProblems(consensus.with("b", true, true))).containsExactly("false the swarm has 2 managers");
        assertThat(managerProblems(consensus.with("c", true, false)))
                .containsExactly("true the manager is unreachable");
    }

    private void addNode(String name, String runtime) {
        Node.Builder node = manager.givenNode(name, name).toBuilder();
        node.getDescriptionBuilder()
                .getEngineBuilder()
                .addPluginsBuilder()
                .setType("Runtime")
                .setName(runtime);
        manager.store.write(tx -> tx.update(node.build()));
    }

    @Test
    void reportsServicesThatBothRuntimesAccept() {
        addNode("plain", "process");
        Service.Builder web = Service.newBuilder().setId("web").setSpec(ManagerFixture.spec("web"));
        manager.store.write(tx -> tx.create(web.build()));
        assertThat(MixedRuntimeCheck.check(manager.store.view())).isEmpty();

        addNode("engine", "docker");
        assertThat(MixedRuntimeCheck.check(manager.store.view()))
                .extracting(Finding::fix)
                .containsExactly("Run \"service update --constraint-add node.hostname!=plain web\".");

        Service.Builder constrained = manager.store.view().services().get("web").orElseThrow().toBuilder();
        constrained.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname!=plain");
        manager.store.write(tx -> tx.update(constrained.build()));
        assertThat(MixedRuntimeCheck.check(manager.store.view())).isEmpty();
    }
}
