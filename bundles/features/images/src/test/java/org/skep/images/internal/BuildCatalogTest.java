package org.skep.images.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.feature.StoredBuild;
import org.skep.command.support.feature.SwarmBuilds;

class BuildCatalogTest extends ImageStoreFixture {

    private static final Optional<String> COMMIT = Optional.of("3f2a1bc" + "0".repeat(33));

    private final BuildCatalog builds = new BuildCatalog(swarm.swarm());

    private String publish(SwarmImageName image, Optional<String> commit) throws InterruptedException {
        builds.publish("shop", image, commit);
        return builds.sources().get(new SwarmImageName(image.repository(), "", image.digest()));
    }

    @Test
    void eachImageKeepsADistinctSourceThatNamesTheImage() throws InterruptedException {
        SwarmImageName one = push("web", bytes("one"));
        SwarmImageName two = push("web", bytes("two"));
        SwarmImageName three = push("web", bytes("three"));

        assertThat(publish(one, COMMIT)).isEqualTo("3f2a1bc");
        assertThat(publish(two, COMMIT)).isEqualTo("3f2a1bc-" + two.digest().substring(7, 14));
        assertThat(publish(three, Optional.empty())).isEqualTo(three.digest().substring(7, 19));
        assertThat(publish(one, Optional.of("f".repeat(40)))).isEqualTo("3f2a1bc");

        assertThat(catalog.find("web", "latest").map(StoredManifest::digest)).hasValue(one.digest());
        assertThat(catalog.find("web", "3f2a1bc").map(StoredManifest::digest)).hasValue(one.digest());
        push("web:other", bytes("one"));
        catalog.remove(SwarmImageName.parse("web:3f2a1bc"), false);
        assertThat(catalog.find("web", one.digest())).isEmpty();
    }

    @Test
    void theRecordsOfABuildExpireWithItsImage() throws InterruptedException {
        SwarmImageName old = push("web", bytes("old"));
        publish(old, COMMIT);
        StoredBuild build =
                new StoredBuild("shop", "a", Map.of("web", old.digest()), List.of(), Map.of("m1", List.of("x=1")));
        builds.save(build);
        push("web", bytes("new"));
        catalog.removeExpired();
        assertThat(builds.find("shop", "a")).hasValue(build);

        swarm.advance(Duration.ofHours(2));
        catalog.removeExpired();

        assertThat(builds.find("shop", "a")).isEmpty();
        assertThat(builds.sources()).isEmpty();
    }

    @Test
    void pruneRemovesTheRecordsOfABuildWithItsImage() throws InterruptedException {
        SwarmImageName image = push("web", bytes("one"));
        publish(image, COMMIT);
        builds.save(new StoredBuild("shop", "a", Map.of("web", image.digest()), List.of(), Map.of()));
        catalog.prune(true, true);
        assertThat(builds.find("shop", "a")).isPresent();

        catalog.prune(true, false);

        assertThat(builds.find("shop", "a")).isEmpty();
        assertThat(builds.sources()).isEmpty();
    }

    @Test
    void pruneKeepsReservedRepositoriesUntilTheReservationEndsOrExpires() throws InterruptedException {
        builds.reserve(Set.of("abandoned"));
        push("abandoned", bytes("one"));
        push("other", bytes("one"));
        try (SwarmBuilds.Reservation _ = builds.reserve(Set.of("web"))) {
            push("web", bytes("one"));
            assertThat(pruneAll()).containsExactly("other");
        }
        assertThat(pruneAll()).containsExactly("web");
        swarm.advance(Duration.ofHours(7));
        assertThat(pruneAll()).containsExactly("abandoned");
    }

    private List<String> pruneAll() throws InterruptedException {
        return catalog.prune(true, false).stream()
                .map(image -> image.name().repository())
                .toList();
    }
}
