package org.skep.dispatcher.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.dispatcher.FakeWorker;
import org.skep.dispatcher.LocalSessionFixture;
import org.skep.protocol.EngineDescription;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.extension.PluginResources;
import org.skep.store.Kind;

class DeliveredResourcesTest extends LocalSessionFixture {

    private void createResource(String name, boolean delivered) {
        store.write(tx -> tx.create(PluginResources.newBuilder("p", "route", name)
                .setDelivered(delivered)
                .build()));
        loops.settle();
    }

    private static List<String> received(FakeWorker worker) {
        return worker.assignments.stream()
                .flatMap(message -> message.getChangesList().stream())
                .map(change -> change.getAction() + " "
                        + change.getAssignment().getPluginResource().getId())
                .toList();
    }

    @Test
    void sendsOnlyDeliveredResourcesAndOnlyToNodesThatSupportThem() {
        createResource("first", true);
        createResource("private", false);
        FakeWorker current = worker("n1");
        FakeWorker dockerd = new FakeWorker(
                dispatcher,
                "n2",
                NodeDescription.newBuilder()
                        .setEngine(EngineDescription.newBuilder().setEngineVersion("28.0.0"))
                        .build());

        createResource("second", true);
        createResource("other", false);
        store.write(tx -> tx.delete(Kind.PLUGIN_RESOURCE, "p/route/first"));
        loops.settle();
        store.write(tx -> tx.update(tx.pluginResources().get("p/route/second").orElseThrow().toBuilder()
                .setDelivered(false)
                .build()));
        loops.settle();

        assertThat(received(current))
                .containsExactly(
                        "UPDATE p/route/first",
                        "UPDATE p/route/second",
                        "REMOVE p/route/first",
                        "REMOVE p/route/second");
        assertThat(received(dockerd)).isEmpty();
    }
}
