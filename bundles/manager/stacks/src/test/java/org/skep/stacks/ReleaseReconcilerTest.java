package org.skep.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.Stacks;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.StackRelease.Result;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.CheckedUpdates;
import org.skep.stacks.StackOperations.DeployRequest;
import org.skep.store.Kind;
import org.skep.store.testing.ManualLoops;

/** The test takes the role of the orchestrator. */
class ReleaseReconcilerTest {
    private static final Requester ANN = Requester.newBuilder().setUser("ann").build();

    private final ManagerFixture manager = ManagerFixture.leading();
    private final StackOperations stacks = new StackOperations(
            manager.access,
            new NetworkOperations(manager.access, manager.drivers),
            new VolumeOperations(manager.access, manager.drivers),
            new PlacementStrategyRegistry(),
            manager.drivers);
    private final ManualLoops loops = new ManualLoops();
    private ReleaseReconciler reconciler;

    @BeforeEach
    void deployFirstRevision() {
        electLeader();
        deploy("1", true, spec("web", "1"), spec("api", "1"));
        converge();
    }

    @AfterEach
    void stopLeader() {
        reconciler.close();
    }

    private void electLeader() {
        reconciler = new ReleaseReconciler(manager.store, stacks, loops);
        reconciler.start();
    }

    private static ServiceSpec.Builder spec(String name, String tag) {
        ServiceSpec.Builder spec = ManagerFixture.spec(name).toBuilder();
        spec.getAnnotationsBuilder().putLabels(Stacks.LABEL, "shop");
        spec.getTaskBuilder().getContainerBuilder().setImage("app:" + tag);
        return spec;
    }

    private static ServiceSpec.Builder canary(String tag) {
        ServiceSpec.Builder spec = spec("web", tag);
        spec.getAnnotationsBuilder().putLabels(CheckedUpdates.CANARY_LABEL, "1");
        return spec;
    }

    private void deploy(String commit, boolean rollbackOnFailure, ServiceSpec.Builder... services) {
        StackSpec.Builder stack = StackSpec.newBuilder().setRollbackOnFailure(rollbackOnFailure);
        Stream.of(services).forEach(stack::addServices);
        stacks.deploy(new DeployRequest("shop", stack.build(), false, ANN, commit), false);
    }

    /** Gives each service a running task of its current specification, and completes its update. */
    private void converge() {
        manager.store.write(tx -> {
            List.copyOf(tx.tasks().all()).forEach(task -> tx.delete(Kind.TASK, task.getId()));
            for (Service service : List.copyOf(tx.services().all())) {
                tx.create(ManagerFixture.task(Ids.random(), service.getId(), Names.of(service), 1, TaskState.RUNNING)
                        .setSpec(service.getSpec().getTask())
                        .setSpecVersion(service.getSpecVersion())
                        .build());
                tx.update(service.toBuilder().clearUpdateStatus().build());
            }
        });
        pass(7);
    }

    private void pass(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            loops.advance(Duration.ofMillis(500));
        }
    }

    private void setUpdate(String name, UpdateState state, String message) {
        Service.Builder changed = service(name).toBuilder();
        changed.getUpdateStatusBuilder().setState(state).setMessage(message);
        if (state == UpdateState.ROLLBACK_STARTED) {
            changed.setSpec(changed.getPreviousSpec());
        }
        manager.store.write(tx -> tx.update(changed.build()));
        pass(2);
    }

    private Service service(String name) {
        return manager.store.view().services().named(name).orElseThrow();
    }

    private List<String> images() {
        return manager.store.view().services().all().stream()
                .map(service -> Names.of(service) + "="
                        + service.getSpec().getTask().getContainer().getImage())
                .sorted()
                .toList();
    }

    private List<Result> results() {
        return stacks.history("shop").stream()
                .map(revision -> revision.getRelease().getResult())
                .toList();
    }

    @Test
    void newLeaderRollsBackWholeStack() {
        deploy("2", true, spec("web", "2"), spec("api", "2"), spec("added", "2"));
        stopLeader();
        electLeader();
        setUpdate("web", UpdateState.PAUSED, "update paused because of errors");

        assertThat(images()).containsExactly("api=app:1", "web=app:1");
        converge();
        assertThat(results()).containsExactly(Result.SUCCEEDED, Result.ROLLED_BACK, Result.SUCCEEDED);
        List<StackRevision> history = stacks.history("shop");
        assertThat(history)
                .extracting(revision -> revision.getRelease().getCommit())
                .containsExactly("1", "2", "1");
        assertThat(history.get(1).getRelease().getReason()).isEqualTo("web: update paused because of errors");
        assertThat(history.get(0).getBy().getUser()).isEmpty();

        // The failed revision is not "the previous revision".
        stacks.rollback("shop", 0, ANN, false);
        assertThat(images()).containsExactly("api=app:1", "web=app:1");
    }

    @Test
    void recordsFailureWithoutRollbackAndSuccessOfRetry() {
        deploy("2", false, spec("web", "2"), spec("api", "2"));
        setUpdate("web", UpdateState.PAUSED, "paused");
        assertThat(results()).containsExactly(Result.FAILED, Result.SUCCEEDED);
        assertThat(images()).containsExactly("api=app:2", "web=app:2");

        deploy("2", false, spec("web", "2"), spec("api", "2"));
        converge();
        assertThat(results()).containsExactly(Result.SUCCEEDED, Result.SUCCEEDED);
    }

    @Test
    void rollbackOfOneServiceFailsRelease() {
        deploy("2", true, spec("web", "2"), spec("api", "2"));
        setUpdate("web", UpdateState.ROLLBACK_STARTED, "manually requested rollback");
        assertThat(images()).containsExactly("api=app:1", "web=app:1");
    }

    @Test
    void rollbackSkipsUnpromotedRevisionAndStartsNoCanary() {
        deploy("2", false, canary("2"), spec("api", "1"));
        converge();
        deploy("3", false, canary("3"), spec("api", "1"));
        deploy("4", false, canary("4"), spec("api", "1"));
        assertThat(CheckedUpdates.isUnpromoted(service("web"))).isTrue();
        converge();

        stacks.rollback("shop", 0, ANN, false);
        assertThat(images()).containsExactly("api=app:1", "web=app:2");
        assertThat(service("web").getUpdateStatus().getState()).isEqualTo(UpdateState.UPDATING);
        assertThat(service("web").getUpdateStatus().hasChecks()).isFalse();
        assertThat(results()).containsSubsequence(Result.IN_PROGRESS, Result.SUCCEEDED, Result.ABORTED);
    }
}
