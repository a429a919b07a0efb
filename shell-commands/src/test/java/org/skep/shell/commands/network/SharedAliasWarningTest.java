package org.skep.shell.commands.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;

class SharedAliasWarningTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    private ServiceSpec store(String name, String network, String... aliases) {
        Service.Builder service = Service.newBuilder().setId(name);
        service.getSpecBuilder().getAnnotationsBuilder().setName(name);
        service.getSpecBuilder()
                .getTaskBuilder()
                .addNetworksBuilder()
                .setTarget(network)
                .addAllAliases(List.of(aliases));
        control.services.add(service.build());
        return service.getSpec();
    }

    @Test
    void warnsOnlyAboutAnAliasThatIsTakenOnTheSameNetwork() {
        store("web", "edge");
        store("db", "other");
        store("blog_app", "edge", "app");

        new SharedAliasWarning(control).afterDeploy(List.of(store("shop_app", "edge", "web", "db", "app")), session);

        assertThat(session.stderr())
                .isEqualToIgnoringNewLines("warning: the name web resolves to both shop_app and web");
    }

    @Test
    void warnsIfTheNewServiceHasTheNameOfAnAlias() {
        store("blog_app", "edge", "API", "app");

        new SharedAliasWarning(control).afterDeploy(List.of(store("shop_api", "edge", "api")), session);

        assertThat(session.stderr()).contains("the name api resolves to both shop_api and blog_app");
    }
}
