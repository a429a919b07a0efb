package org.skep.control.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.testing.Users.ANN;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.skep.control.ServiceChanges;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.service.ServiceWatches;
import org.skep.protocol.Service;
import org.skep.protocol.TaskState;

class ServiceWatchesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), new ManagerDriverRegistry());
    private final Service web = services.create(spec("web"), ANN);
    private final ServiceWatches changes = new ServiceWatches(manager.access);

    @Test
    void startsWithCurrentStatusAndSkipsDuplicates() throws Exception {
        try (ServiceChanges.Follower follower = changes.follow(web)) {
            assertThat(follower.next(TIMEOUT).slots()).isEmpty();
            assertThat(follower.next(Duration.ZERO)).isNull();

            manager.givenTask(ManagerFixture.task("t1", web.getId(), "web", 1, TaskState.NEW));
            manager.givenTask(ManagerFixture.task("t2", web.getId(), "web", 2, TaskState.NEW));
            assertThat(follower.next(TIMEOUT).slots()).hasSize(2);

            services.create(spec("other"), ANN);
            assertThat(follower.next(Duration.ZERO)).isNull();
        }
    }

    @Test
    void reportsRemovedService() throws Exception {
        try (ServiceChanges.Follower follower = changes.follow(web)) {
            follower.next(TIMEOUT);
            services.remove("web");
            assertRefused("NOT_FOUND", "service", () -> follower.next(TIMEOUT));
        }
    }

    @Test
    void closeWakesWaitingThread() throws Exception {
        ServiceChanges.Follower follower = changes.follow(web);
        follower.next(TIMEOUT);

        changes.close();

        assertRefused("INTERRUPTED", "was demoted", () -> follower.next(TIMEOUT));
    }
}
