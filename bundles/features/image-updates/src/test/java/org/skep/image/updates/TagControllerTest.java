package org.skep.image.updates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.swarm.RestoreMode;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class TagControllerTest {

    private static final Duration INTERVAL = Duration.ofHours(12);
    private static final String FIRST = "sha256:" + "1".repeat(64);
    private static final String SECOND = "sha256:" + "2".repeat(64);
    private static final String THIRD = "sha256:" + "3".repeat(64);

    private final TestSwarm swarm = new TestSwarm();
    private final TagExtension extension = new TagExtension(swarm.swarm());
    private String published = FIRST;
    private int queries;

    @BeforeEach
    void start() {
        swarm.start(new TagController(service -> {
            queries++;
            if (published.isEmpty()) {
                throw SkepException.external("REGISTRY", "too many requests", "", null);
            }
            return published;
        }));
    }

    @AfterEach
    void close() {
        swarm.close();
        assertThat(swarm.failures()).isEmpty();
    }

    private static TestService following(String name, String digest) {
        return TestService.replicated(name, 1).image("nginx:1@" + digest).option(FollowedTag.CHECK, "12h");
    }

    private void publish(String digest) {
        published = digest;
        swarm.advance(INTERVAL);
    }

    private void finishUpdate() {
        for (int round = 0; round < 3; round++) {
            swarm.runTasks("web");
            swarm.advance(Duration.ofSeconds(10));
        }
    }

    private String image() {
        return swarm.view().service("web").orElseThrow().definition().image();
    }

    private List<Condition> conditions() {
        return new TagConditions(swarm.swarm()).conditions();
    }

    @Test
    void updatesWhenTheDigestChangesWithOneQueryForEachTag() {
        swarm.deployStack("shop", "", following("web", FIRST), following("admin", FIRST));
        swarm.deploy(TestService.replicated("other", 1).image("nginx:1@" + FIRST));
        swarm.runTasks("web");
        swarm.runTasks("admin");
        swarm.changeLeader();
        swarm.advance(Duration.ofMinutes(1));
        assertThat(queries).isEqualTo(1);

        publish(SECOND);

        assertThat(queries).isEqualTo(2);
        assertThat(swarm.view().services())
                .extracting(service -> service.definition().image())
                .containsExactly("nginx:1@" + SECOND, "nginx:1@" + FIRST, "nginx:1@" + SECOND);
    }

    @Test
    void doesNotApplyADigestAgainAfterARollback() {
        String id = swarm.deploy(following("web", FIRST));
        finishUpdate();
        publish(SECOND);
        swarm.rollBack("web");
        finishUpdate();
        swarm.changeLeader();
        publish(SECOND);
        assertThat(image()).endsWith(FIRST);
        assertThat(extension.explain(id).get(1)).contains(SECOND + ", which was rolled back");

        publish(THIRD);
        assertThat(image()).endsWith(THIRD);
    }

    @Test
    void keepsADigestThatAUserHasDeployedAfterTheLastCheck() {
        swarm.deploy(following("web", FIRST));
        published = SECOND;
        swarm.deploy(following("web", SECOND));
        finishUpdate();

        assertThat(image()).endsWith(SECOND);
        assertThat(extension.explain("web")).hasSize(1);
    }

    @Test
    void waitsForAnUpdateInProgress() throws InterruptedException {
        String id = swarm.deploy(following("web", FIRST).label("skep.update.canary", "1"));
        finishUpdate();
        publish(SECOND);
        finishUpdate();
        publish(THIRD);
        assertThat(image()).endsWith(SECOND);

        swarm.swarm().update(tx -> tx.promote(id));
        finishUpdate();
        assertThat(image()).endsWith(THIRD);
    }

    @Test
    void onlyNotifiesOnRequest() {
        swarm.deploy(following("web", FIRST).option(FollowedTag.NOTIFY_ONLY, "true"));
        assertThat(conditions()).isEmpty();

        publish(SECOND);
        assertThat(image()).endsWith(FIRST);
        assertThat(conditions())
                .singleElement()
                .satisfies(alert -> assertThat(alert.summary()).contains(SECOND));

        swarm.removeService("web");
        assertThat(swarm.view().resources(TagState.TYPE)).isEmpty();
    }

    @Test
    void retriesAFailedCheckEachHour() {
        published = "";
        swarm.deploy(following("web", FIRST));
        swarm.advance(Duration.ofMinutes(150));
        assertThat(queries).isEqualTo(3);
        assertThat(conditions()).extracting(Condition::type).containsExactly("image-check-failed");

        publish(SECOND);
        assertThat(image()).endsWith(SECOND);
        assertThat(conditions()).isEmpty();
    }

    @Test
    void waitsAnHourAfterARateLimit() {
        published = "";
        swarm.deploy(following("web", FIRST).option(FollowedTag.CHECK, "5m"));

        swarm.advance(Duration.ofMinutes(61));

        assertThat(queries).isEqualTo(2);
    }

    @Test
    void refusesInvalidOptions() {
        Map.of(
                        following("web", FIRST).option(FollowedTag.CHECK, "1m"), "less than 5m",
                        following("web", FIRST).option(FollowedTag.CHECK, "daily"), "is not a duration",
                        following("web", FIRST).image("example.com:5000/nginx@" + FIRST), "has a fixed digest",
                        TestService.replicated("web", 1).option(FollowedTag.NOTIFY_ONLY, "true"),
                                "requires --image-check")
                .forEach((service, message) -> {
                    assertThatThrownBy(() -> extension.validate(service.definition(), List.of()))
                            .hasMessageContaining(message);
                    assertThat(extension.explain(swarm.deploy(service)).get(0)).contains("ignored: ", message);
                });
        assertThat(queries).isZero();
    }

    @Test
    void restorePausesTheChecks() {
        swarm.setRestoreMode(RestoreMode.RESTORING);
        swarm.deploy(following("web", FIRST));
        publish(SECOND);
        assertThat(queries).isZero();

        swarm.setRestoreMode(RestoreMode.NONE);
        assertThat(image()).endsWith(SECOND);
    }
}
