package org.skep.agent.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.skep.agent.WorkerTestBase;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.testing.FakeRuntimeDriver;
import org.skep.protocol.worker.WorkerTask;

class ControllerHandleTest extends WorkerTestBase {

    /** A driver that blocks while it creates a controller. */
    private final class SlowDriver implements RuntimeDriver {
        private final RuntimeDriver driver = new FakeRuntimeDriver(host);
        private final AtomicInteger created = new AtomicInteger();
        private final CountDownLatch proceed = new CountDownLatch(1);

        @Override
        public RuntimeInfo info() {
            return driver.info();
        }

        @Override
        public TaskController controller(TaskDescription task) {
            created.incrementAndGet();
            try {
                proceed.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return driver.controller(task);
        }

        @Override
        public void retain(Set<String> taskIds) {
            driver.retain(taskIds);
        }
    }

    /** Concurrent callers occur, for example, when a log request arrives while a task is adopted after a restart. */
    @Test
    void concurrentCallersShareOneController() throws Exception {
        SlowDriver slow = new SlowDriver();
        DriverRegistry present = new DriverRegistry(config());
        present.setRuntime(new FakeNodeRuntime(slow));
        ControllerHandle hold = new ControllerHandle(
                present,
                new TaskRecord(null, WorkerTask.newBuilder().setTask(task("t1")).build()));
        CompletableFuture<TaskController> first = new CompletableFuture<>();
        CompletableFuture<TaskController> second = new CompletableFuture<>();
        new Thread(() -> first.complete(hold.controller())).start();
        eventually("the first caller is creating the controller", () -> slow.created.get() == 1);
        Thread other = new Thread(() -> second.complete(hold.controller()));
        other.start();
        eventually(
                "the second caller waits",
                () -> other.getState() == Thread.State.BLOCKED || other.getState() == Thread.State.WAITING);
        slow.proceed.countDown();

        assertThat(first.get(60, TimeUnit.SECONDS)).isSameAs(second.get(60, TimeUnit.SECONDS));
        assertThat(slow.created).hasValue(1);
    }
}
