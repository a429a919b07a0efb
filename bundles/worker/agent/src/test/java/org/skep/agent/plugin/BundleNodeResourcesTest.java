package org.skep.agent.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.ResourceType;
import org.skep.protocol.AssignmentChange.AssignmentAction;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.extension.PluginValues;
import org.skep.store.testing.ManualLoops;

class BundleNodeResourcesTest {

    public record Route(String host) {}

    private static final ResourceType<Route> ROUTES =
            ResourceType.of("route", Route.class).deliveredToNodes();

    private final ManualLoops loops = new ManualLoops();
    private final NodeResourceCache cache = new NodeResourceCache();
    private final BundleNodeResources resources = new BundleNodeResources("p", cache, loops);

    private void receive(AssignmentsMessage.Type type, AssignmentAction action, String owner, String name) {
        AssignmentsMessage.Builder message = AssignmentsMessage.newBuilder().setType(type);
        message.addChangesBuilder()
                .setAction(action)
                .getAssignmentBuilder()
                .setPluginResource(PluginResources.newBuilder(owner, "route", name)
                        .setValue(PluginValues.encode(new Route(name))));
        cache.update(message.build());
        loops.settle();
    }

    @Test
    void decodesOnlyChangedResources() {
        List<Route> first = new ArrayList<>();
        receive(AssignmentsMessage.Type.COMPLETE, AssignmentAction.UPDATE, "p", "a");
        resources.watch(ROUTES, all -> first.add(all.get(0).value()));
        loops.settle();

        receive(AssignmentsMessage.Type.INCREMENTAL, AssignmentAction.UPDATE, "p", "b");
        receive(AssignmentsMessage.Type.INCREMENTAL, AssignmentAction.UPDATE, "p", "b");

        assertThat(first).hasSize(2);
        assertThat(first.get(1)).isSameAs(first.get(0));
    }

    @Test
    void reportsTheBundlesResourcesOnceTheNodeHasReceivedThem() {
        List<String> seen = new ArrayList<>();
        resources.watch(
                ROUTES,
                all -> seen.add(all.stream().map(route -> route.value().host()).collect(Collectors.joining(","))));
        loops.settle();
        assertThat(seen).isEmpty();

        receive(AssignmentsMessage.Type.COMPLETE, AssignmentAction.UPDATE, "q", "foreign");
        receive(AssignmentsMessage.Type.INCREMENTAL, AssignmentAction.UPDATE, "p", "b");
        receive(AssignmentsMessage.Type.INCREMENTAL, AssignmentAction.UPDATE, "p", "a");
        receive(AssignmentsMessage.Type.INCREMENTAL, AssignmentAction.UPDATE, "q", "foreign2");
        receive(AssignmentsMessage.Type.INCREMENTAL, AssignmentAction.REMOVE, "p", "b");
        receive(AssignmentsMessage.Type.COMPLETE, AssignmentAction.UPDATE, "p", "c");
        resources.close();
        receive(AssignmentsMessage.Type.INCREMENTAL, AssignmentAction.UPDATE, "p", "d");

        assertThat(seen).containsExactly("", "b", "a,b", "a", "c");
    }

    @Test
    void newWatchWaitsForTheNextSwarmAfterTheNodeHasLeft() {
        receive(AssignmentsMessage.Type.COMPLETE, AssignmentAction.UPDATE, "p", "a");
        cache.clear();
        List<Integer> sizes = new ArrayList<>();
        resources.watch(ROUTES, all -> sizes.add(all.size()));
        loops.settle();

        receive(AssignmentsMessage.Type.COMPLETE, AssignmentAction.UPDATE, "p", "b");

        assertThat(sizes).containsExactly(1);
    }
}
