package org.skep.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.rules.warning.ServiceWarnings;
import org.skep.store.testing.TestStore;

class ServiceWarningsTest {

    private final TestStore store = new TestStore(Clock.systemUTC());

    @BeforeEach
    void createNetworksAndNodes() {
        for (String name : List.of("edge", "other")) {
            Network.Builder network = Network.newBuilder().setId(name).setSpansSwarm(name.equals("edge"));
            network.getSpecBuilder().getAnnotationsBuilder().setName(name);
            store.write(tx -> tx.create(network.build()));
            store.write(tx -> tx.create(Node.newBuilder().setId(name + "node").build()));
        }
    }

    private Service create(String name, String network, String... aliases) {
        Service.Builder service = Service.newBuilder().setId(name);
        service.getSpecBuilder().getAnnotationsBuilder().setName(name);
        service.getSpecBuilder()
                .getTaskBuilder()
                .addNetworksBuilder()
                .setTarget(network)
                .addAllAliases(List.of(aliases));
        store.write(tx -> tx.create(service.build()));
        return service.build();
    }

    private List<String> warnings(Service service) {
        return new ServiceWarnings(store.view()).of(service).toList();
    }

    @Test
    void warnsOnlyAboutAnAliasThatIsTakenOnTheSameNetwork() {
        create("web", "edge");
        create("db", "other");
        create("blog_app", "edge", "app");

        assertThat(warnings(create("shop_app", "edge", "web", "db", "app")))
                .containsExactly("the name web resolves to both shop_app and web");
    }

    @Test
    void warnsIfTheNewServiceHasTheNameOfAnAlias() {
        create("blog_app", "edge", "API", "app");
        Service service = create("api", "edge");

        assertThat(warnings(service)).containsExactly("the name api resolves to both api and blog_app");
    }

    @Test
    void warnsOnceAboutReplicasOnALocalNetworkUnlessTheyShareANode() {
        Service.Builder service = create("web", "other").toBuilder();
        service.getSpecBuilder().getReplicatedBuilder().setReplicas(2);
        assertThat(warnings(service.build()))
                .singleElement()
                .asString()
                .startsWith("network other does not span hosts");
        assertThat(warnings(service.clone().setPreviousSpec(service.getSpec()).build()))
                .isEmpty();

        service.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addConstraints("node.id==edgenode");
        assertThat(warnings(service.build())).isEmpty();
    }
}
