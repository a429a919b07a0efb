package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.network.NetworkDriver;
import org.skep.api.node.DriverConflict;
import org.skep.api.volume.VolumeDriver;
import org.skep.protocol.TaskState;

/** Tests a worker on which an earlier version has installed two drivers with one name. */
class WorkerDriverConflictTest extends WorkerTestBase {

    private static final Map<Long, String> BUNDLES = Map.of(1L, "first", 2L, "fork");
    private static final DriverConflict CONFLICT = new DriverConflict(VolumeDriver.class, "nfs", BUNDLES);

    private final FakeVolumes fork = new FakeVolumes();

    @BeforeEach
    void setUp() {
        nfs.root = stateDir.resolve("first");
        fork.root = stateDir.resolve("fork");
        drivers.addConflict(CONFLICT);
    }

    private static Map<String, Object> properties(String name, long bundle) {
        return Map.of("skep.driver", name, "service.bundleid", bundle);
    }

    private static void writeData(FakeVolumes driver, String volume) throws IOException {
        Files.createDirectories(driver.root.resolve(volume).resolve("rows"));
    }

    private void assign(String volume) {
        manager.assign(task(volume, container -> container.addMounts(volume(volume, "/data"))));
    }

    private void awaitMessage(String task, String text) {
        eventually("the reason is reported", () -> manager.status(task)
                .filter(status -> status.getMessage().contains(text))
                .isPresent());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void volumeStaysWithItsDataInEitherStartOrder(boolean forkStartsFirst) throws IOException {
        writeData(nfs, "a");
        Files.createDirectories(fork.root.resolve("a"));
        writeData(fork, "b");
        List<String> volumes = List.of("a", "b", "new");

        drivers.addVolumeDriver(forkStartsFirst ? fork : nfs, properties("nfs", forkStartsFirst ? 2 : 1));
        volumes.forEach(this::assign);
        volumes.forEach(id -> awaitMessage(id, "volume driver nfs"));
        drivers.addVolumeDriver(forkStartsFirst ? nfs : fork, properties("nfs", forkStartsFirst ? 1 : 2));

        volumes.forEach(id -> await(id, TaskState.RUNNING));
        assertThat(nfs.mounted).containsExactly("a@a");
        assertThat(fork.mounted).containsExactlyInAnyOrder("b@b", "new@new");
    }

    @Test
    void volumeWithTwoCopiesWaitsUntilOneDriverIsRemoved() throws IOException {
        writeData(nfs, "a");
        writeData(fork, "a");
        drivers.addVolumeDriver(nfs, properties("nfs", 1));
        drivers.addVolumeDriver(fork, properties("nfs", 2));

        assign("a");
        awaitMessage("a", "volume a has data in " + fork.root.resolve("a") + " (bundle fork) and ");
        drivers.removeVolumeDriver(fork, properties("nfs", 2));
        drivers.removeConflict(CONFLICT);

        await("a", TaskState.RUNNING);
        assertThat(nfs.mounted).containsExactly("a@a");
    }

    @Test
    void networkDriverDoesNotDependOnTheStartOrder() {
        FakeNetworks other = new FakeNetworks();
        DriverConflict conflict = new DriverConflict(NetworkDriver.class, "bridge", BUNDLES);
        drivers.addConflict(conflict);

        drivers.addNetworkDriver(other, properties("bridge", 2));
        drivers.addNetworkDriver(bridge, properties("bridge", 1));
        assertThat(drivers.networkDriver("bridge")).containsSame(other);

        drivers.removeNetworkDriver(other, properties("bridge", 2));
        assertThat(drivers.networkDriver("bridge")).isEmpty();

        drivers.removeConflict(conflict);
        assertThat(drivers.networkDriver("bridge")).containsSame(bridge);
    }
}
