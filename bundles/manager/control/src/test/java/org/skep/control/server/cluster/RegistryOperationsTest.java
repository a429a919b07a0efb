package org.skep.control.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.Secret;
import org.skep.protocol.TaskSpec;
import org.skep.rules.RegistryAuthInjector;

/** Tests how registry credentials are stored and used. */
class RegistryOperationsTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final RegistryOperations registries = new RegistryOperations(manager.access);
    private final List<String> queries = new ArrayList<>();

    private Optional<Secret> login(String registry) {
        return manager.store.view().secrets().named(RegistryLogins.secretName(registry));
    }

    @Test
    void keepsTheNewestLoginAsAnInternalSecret() {
        registries.login("example.com", "{\"password\":\"one\"}");
        String id = login("example.com").orElseThrow().getId();
        registries.login("example.com", "{\"password\":\"two\"}");

        Secret kept = login("example.com").orElseThrow();
        assertThat(kept.getId()).isEqualTo(id);
        assertThat(kept.getInternal()).isTrue();
        assertThat(kept.getSpec().getData().toStringUtf8()).isEqualTo("{\"password\":\"two\"}");
    }

    @Test
    void logoutRemovesCredentials() {
        registries.login("example.com", "{}");
        registries.logout("example.com");
        assertThat(login("example.com")).isEmpty();
        assertThatThrownBy(() -> registries.logout("example.com"))
                .isInstanceOf(SkepException.class)
                .hasMessage("the swarm is not logged in to example.com");
    }

    @Test
    void sendsCredentialsOnlyWhenRequested() {
        ImageOperations images = new ImageOperations(manager.access);
        images.bindRuntime(new Runtime());
        registries.login("example.com", "{\"a\":1}");

        assertThat(images.resolve("example.com/web:1", true).orElseThrow().reference())
                .isEqualTo("example.com/web:1@sha256:1");
        images.resolve("example.com/web:1", false);
        images.resolve("other.com/web:1", true);
        assertThat(queries).containsExactly(Base64.getUrlEncoder().encodeToString("{\"a\":1}".getBytes()), "", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "docker.io", "index.docker.io"})
    void allNamesOfDockerHubShareTheNewestLogin(String name) {
        ImageOperations images = new ImageOperations(manager.access);
        images.bindRuntime(new Runtime());
        registries.login("docker.io", "old");
        registries.login(name, "new");

        for (String image : List.of("acme/app", "docker.io/acme/app", "index.docker.io/acme/app")) {
            images.resolve(image, true);
            queries.add(pullHeader(name, image));
        }
        assertThat(queries).containsOnly(Base64.getUrlEncoder().encodeToString("new".getBytes()));
        assertThat(pullHeader(name, "example.com/acme/app")).isEmpty();
        assertThat(pullHeader("", "acme/app")).isEmpty();

        registries.logout("default");
        assertThat(pullHeader("docker.io", "docker.io/acme/app")).isEmpty();
    }

    private String pullHeader(String registry, String image) {
        TaskSpec.Builder task = TaskSpec.newBuilder();
        task.getContainerBuilder().setImage(image).getPullOptionsBuilder().setRegistry(registry);
        return RegistryAuthInjector.pullRequest(task.build(), manager.store.view())
                .getImagePull()
                .getRegistryAuth();
    }

    @Test
    void resolvesNothingWithoutRuntime() {
        ImageOperations images = new ImageOperations(manager.access);
        assertThat(images.resolve("example.com/web:1", true)).isEmpty();
        assertThat(images.verify(new RegistryCredentials("example.com", "anna", "secret", "")))
                .isEmpty();
    }

    private final class Runtime implements NodeRuntime, RuntimeDriver {
        @Override
        public String name() {
            return "test";
        }

        @Override
        public RuntimeDriver driver() {
            return this;
        }

        @Override
        public Optional<ResolvedImage> resolve(String image, String registryAuth) {
            queries.add(registryAuth);
            return Optional.of(new ResolvedImage(image + "@sha256:1", List.of()));
        }

        @Override
        public RuntimeInfo info() {
            throw new AssertionError();
        }

        @Override
        public TaskController controller(TaskDescription task) {
            throw new AssertionError();
        }

        @Override
        public void retain(Set<String> taskIds) {
            throw new AssertionError();
        }
    }
}
