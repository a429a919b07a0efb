package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.ErrorCodes;
import org.skep.control.Control;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.LocalControlFixture;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.reach.Usage;
import org.skep.protocol.reach.UsageList;

/** Tests providers of methods that start and stop, through a manager that is not the leader. */
@Timeout(120)
class ControlMethodsTest {

    private static final Usage USAGE = Usage.newBuilder().setTaskId("t").build();

    private final InMemoryManagers managers = new InMemoryManagers("a", "b");
    private final Control control = managers.get("b").control;
    private final LocalControlFixture leader = managers.get("a").local;

    @BeforeEach
    void stopProvider() {
        managers.electLeader("a");
        leader.methods().unbindProvider(leader.taskAccess());
    }

    @AfterEach
    void stop() {
        managers.close();
    }

    @Test
    void methodWithoutProviderNamesTheLeader() {
        assertRefused(
                ErrorCodes.BUNDLE_STOPPED,
                "GetUsage is stopped on the leader, host-a",
                () -> control.taskAccess().usage(List.of("t")));
        assertThat(control.nodes().list()).hasSize(2);
    }

    @Test
    void runningServerUsesNewProvider() throws Exception {
        ControlMethods provider = api -> api.addUnary(
                ControlGrpc.getGetUsageMethod(),
                request -> UsageList.newBuilder().addTasks(USAGE).build());

        leader.methods().bindProvider(provider);

        assertThat(control.taskAccess().usage(List.of("t"))).containsExactly(USAGE);
    }
}
