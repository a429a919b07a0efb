package org.skep.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.WorkQueue;

class WorkQueueTest {

    private static final Setting LEVEL = new Setting("level", "1", "", false);

    private final TestSwarm kit = new TestSwarm();
    private final WorkQueue queue = new WorkQueue(SwarmChanges::serviceNames);

    @BeforeEach
    void deploy() {
        kit.deploy(TestService.replicated("a", 0));
        kit.deploy(TestService.replicated("b", 0));
    }

    @AfterEach
    void close() {
        kit.close();
    }

    private List<String> process() {
        List<String> keys = new ArrayList<>();
        queue.process(kit.view(), kit.now(), key -> {
            keys.add(key);
            return Optional.empty();
        });
        return keys;
    }

    @Test
    void processesAllKeysFirstAndThenTheChangedKeys() {
        assertThat(process()).containsExactly("a", "b");
        assertThat(process()).isEmpty();

        kit.removeService("a");
        kit.deploy(TestService.replicated("c", 0));
        kit.changeLeader();

        assertThat(process()).containsExactly("a", "c");
    }

    @Test
    void keepsTheKeysThatAFailureHasLeft() {
        assertThatThrownBy(() -> queue.process(kit.view(), kit.now(), key -> {
                    if (key.equals("b")) {
                        throw new IOException("failed");
                    }
                    return Optional.empty();
                }))
                .hasMessage("failed");

        assertThat(process()).containsExactly("b");
    }

    @Test
    void processesAKeyAgainWhenTheKeyIsDue() {
        Instant due = kit.now().plusSeconds(10);
        assertThat(queue.process(kit.view(), kit.now(), key -> Optional.of(due).filter(any -> key.equals("b"))))
                .contains(Duration.ofSeconds(10));

        kit.advance(Duration.ofSeconds(9));
        assertThat(process()).isEmpty();
        kit.advance(Duration.ofSeconds(1));
        assertThat(process()).containsExactly("b");
    }

    @Test
    void processesAllKeysAfterAChangeOfASettingTheRestoreModeOrTheClock() {
        process();
        List<Runnable> changes = List.of(
                () -> kit.set(LEVEL, "2"),
                () -> kit.setRestoreMode(RestoreMode.RESTORING),
                () -> kit.setClockBack(Duration.ofHours(1)));
        for (Runnable change : changes) {
            change.run();
            assertThat(process()).containsExactly("a", "b");
            assertThat(process()).isEmpty();
        }
    }

    @Test
    void namesTheSecretOfANewVersion() {
        kit.setSecret("password", "1");
        kit.setSecret("other", "1");
        SwarmChanges first = kit.view().changesSince(Optional.empty());

        kit.setSecret("password", "2");

        assertThat(first.secretNames()).containsExactlyInAnyOrder("password", "other");
        assertThat(kit.view().changesSince(Optional.of(first.position())).secretNames())
                .containsExactly("password");
    }

    @Test
    void indexCannotDependOnTasks() {
        Index<ServiceInfo> byPhase =
                Index.of(service -> Stream.of(service.phase().name()));

        assertThatThrownBy(() -> kit.view().servicesBy(byPhase)).hasMessageContaining("cannot depend on");
    }
}
