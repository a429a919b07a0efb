package org.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.node.state.StateFiles;
import org.skep.store.testing.TestStore;

/** Tests leaving a swarm. */
class NodeLeaveTest extends LocalNodeFixture {

    @Test
    void forcedLeaveWorksWithoutKeys() throws Exception {
        join("worker");
        node.close();
        Files.delete(directory.resolve("keys/certificate"));

        startNode();

        await(SwarmLifecycle.State.ERROR);
        assertCode("STATE_DAMAGED", () -> node.leave(false));
        assertCode("STATE_DAMAGED", () -> node.init(INIT_OPTIONS));
        node.leave(true);
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        node.init(INIT_OPTIONS);
    }

    @Test
    void reportsQuorumImpactOfLeavingManager() throws Exception {
        join("manager");
        components.consensus.member("m2", true, true);
        components.consensus.member("m3", true, true);
        assertThatThrownBy(() -> node.leave(false))
                .hasMessage("this node is a manager of the swarm: 2 managers would remain, of which none may fail");

        components.consensus.member("m3", true, false);
        assertThatThrownBy(() -> node.leave(false))
                .hasMessage("this node is a manager of the swarm: only 1 of the 2 remaining managers are reachable,"
                        + " so the swarm would lose quorum")
                .extracting(e -> ((SkepException) e).hint())
                .isEqualTo("restore the other managers first, or use --force to leave anyway");
    }

    @Test
    void lockedManagerReportsOtherManagers() throws Exception {
        node.init(INIT_OPTIONS);
        managers()
                .update(List.of(
                        new KnownManagers.Manager(node.status().nodeId(), new Endpoint("10.0.0.7", 2377)),
                        new KnownManagers.Manager("m2", new Endpoint("10.0.0.2", 2377)),
                        new KnownManagers.Manager("m3", new Endpoint("10.0.0.3", 2377))));
        node.close();
        components.restarted = true;
        synchronized (components) {
            keys = new FakeKeys(directory);
            keys.lock();
            node = new LocalNode(context, config(), keys, host, ports, LONG_TIMEOUTS);
        }
        await(SwarmLifecycle.State.LOCKED);

        assertThatThrownBy(() -> node.leave(false))
                .hasMessage("this node is a manager of the swarm, and the status of the 2 other managers is unknown");
    }

    @Test
    void demotesManagerBeforeLeaving() throws Exception {
        join("manager");
        components.consensus.member("m2", true, true);
        components.store.write(tx -> tx.create(manager(FakeKeys.JOINED)));
        register(control((id, spec) -> {
            components.events.add("desired " + spec.getDesiredRole());
            sendSessionUpdate(false);
        }));
        node.leaveHooks = List.of(() -> components.events.add("departure"));

        node.leave(true);

        assertThat(components.events)
                .containsExactly(
                        "desired NODE_ROLE_WORKER", "departure", "-skep.worker", "-skep.manager", "-membership");
        assertThat(keys.calls()).doesNotContain("renew false");
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
    }

    @Test
    void leavesWhenDemotionFails() throws Exception {
        join("manager");
        components.consensus.member("m2", true, true);
        components.store.write(tx -> tx.create(manager(FakeKeys.JOINED)));
        register(control((id, spec) -> {
            throw SkepException.state("QUORUM", "the swarm would lose its quorum", "");
        }));

        node.leave(true);

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
    }

    @Test
    void keepsImagesWhenDemotionFails() throws Exception {
        joinWithImage(control((id, spec) -> {
            throw SkepException.state("NO_LEADER", "the swarm has no leader", "");
        }));

        Path kept = node.leave(true).orElseThrow();

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        components.store = new TestStore();
        node.init(INIT_OPTIONS);
        node.leave(true);
        assertThat(kept.resolve("layer")).hasContent("data");
    }

    @Test
    void deletesImagesAfterDemotion() throws Exception {
        joinWithImage(control((id, spec) -> sendSessionUpdate(false)));

        assertThat(node.leave(true)).isEmpty();

        assertThat(directory).isDirectoryNotContaining("glob:**/images*");
    }

    @Test
    void lastManagerDeletesImages() throws Exception {
        node.init(INIT_OPTIONS);
        storeImage();

        assertThat(node.leave(true)).isEmpty();

        assertThat(directory).isDirectoryNotContaining("glob:**/images*");
    }

    private void joinWithImage(Control control) throws Exception {
        join("manager");
        components.consensus.member("m2", true, true);
        components.store.write(tx -> tx.create(manager(FakeKeys.JOINED)));
        register(control);
        storeImage();
    }

    private void storeImage() throws IOException {
        Files.createDirectories(directory.resolve("raft"));
        Files.writeString(Files.createDirectories(directory.resolve("images")).resolve("layer"), "data");
    }

    @Test
    void staysWhileItHasTheLastCopyOfAnImage() throws Exception {
        join("manager");
        components.consensus.member("m2", true, true);
        components.store.write(tx -> tx.create(manager(FakeKeys.JOINED)));
        register(control((id, spec) -> {
            throw SkepException.state("LAST_COPY", "no other manager has the image", "");
        }));

        assertCode("LAST_COPY", () -> node.leave(true));

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.ACTIVE);
        assertThat(directory.resolve("node.json")).exists();
    }

    @Test
    void managerLeaveRequiresForceAndDeletesAllState() throws Exception {
        String first = node.init(INIT_OPTIONS);
        assertCode("FORCE_REQUIRED", () -> node.leave(false));

        node.leave(true);

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        assertThat(directory.resolve("node.json")).doesNotExist();
        assertThat(directory.resolve("raft")).doesNotExist();
        assertThat(directory.resolve("store.db")).doesNotExist();
        assertThat(directory.resolve("keys")).doesNotExist();
        assertThat(components.events).endsWith("-skep.worker", "-skep.manager", "-membership");
        components.store = new TestStore();
        assertThat(node.init(INIT_OPTIONS)).isNotEqualTo(first);
    }

    @Test
    void failedInitLeavesNoState() throws Exception {
        components.electable = false;
        node.close();
        startNode(SHORT_TIMEOUTS);

        assertCode("NO_LEADER", () -> node.init(INIT_OPTIONS));

        assertThat(directory.resolve("node.json")).doesNotExist();
        assertThat(directory.resolve("raft")).doesNotExist();
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        node.close();
        startNode();
        components.electable = true;
        assertThat(node.init(INIT_OPTIONS)).isNotEmpty();
    }

    @Test
    void finishesInterruptedLeaveAtStart() throws Exception {
        node.init(INIT_OPTIONS);
        node.close();
        new StateFiles(directory).markLeaving();

        startNode();

        await(SwarmLifecycle.State.INACTIVE);
        assertThat(directory.resolve("raft")).doesNotExist();
        assertThat(directory.resolve("node.json.leaving")).doesNotExist();
    }

    @Test
    void runsLeaveHooksBeforeStoppingComponents() throws Exception {
        node.init(INIT_OPTIONS);
        await("+skep.leader");
        components.events.clear();
        node.leaveHooks = List.of(() -> components.events.add("departure"), () -> {
            throw new IllegalStateException("cannot give up");
        });

        node.leave(true);

        assertThat(components.events).first().isEqualTo("departure");
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
    }

    @Test
    void leavesWhenHookHangs() throws Exception {
        node.init(INIT_OPTIONS);
        node.close();
        components.restarted = true;
        startNode(SHORT_TIMEOUTS);
        await(SwarmLifecycle.State.ACTIVE);
        node.leaveHooks = List.of(() -> new CountDownLatch(1).await());

        assertCode("TASKS_LEFT_BEHIND", () -> node.leave(true));

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
    }

    @Test
    void leavesWhenInterruptedWhileTasksStop() throws Exception {
        join("worker");
        CountDownLatch departing = new CountDownLatch(1);
        node.leaveHooks = List.of(() -> {
            departing.countDown();
            new CountDownLatch(1).await();
        });
        AtomicReference<Throwable> told = new AtomicReference<>();
        Thread leaving = new Thread(() -> {
            try {
                node.leave(false);
            } catch (InterruptedException | RuntimeException e) {
                told.set(e);
            }
        });
        leaving.start();
        departing.await();
        leaving.interrupt();
        leaving.join();

        assertThat(told.get())
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo("TASKS_LEFT_BEHIND"));
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
        assertThat(directory.resolve("node.json")).doesNotExist();
    }

    @Test
    void reportsTasksThatHookCouldNotRemove() throws Exception {
        node.init(INIT_OPTIONS);
        node.leaveHooks = List.of(() -> {
            throw SkepException.resource("TASKS_LEFT_BEHIND", "web.1.t1: the engine does not answer", "", null);
        });

        assertThatThrownBy(() -> node.leave(true)).hasMessageContaining("web.1.t1: the engine does not answer");

        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.INACTIVE);
    }

    private void register(Control control) {
        context.registerService(Control.class, control, null);
    }
}
