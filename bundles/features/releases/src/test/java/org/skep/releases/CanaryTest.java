package org.skep.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.releases.CanaryOptions.AUTO_PROMOTE;
import static org.skep.releases.CanaryOptions.CANARY;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceInfo.UpdateState;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.TaskInfo;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

/** Tests canaries and checks with the real orchestrator. */
class CanaryTest {
    private static final ServiceOption CHECK = ServiceOption.toggle("update.smoke-test", "A third party's check");
    private static final String V1 = "example:1";
    private static final String V2 = "example:2";
    private static final String V3 = "example:3";

    private final TestSwarm swarm = new TestSwarm();
    private final AutoPromoter promoter = new AutoPromoter();

    @AfterEach
    void close() {
        assertThat(swarm.failures()).isEmpty();
        swarm.close();
    }

    private static TestService web(int replicas) {
        return TestService.replicated("web", replicas).option(CANARY, "1");
    }

    private void deploy(TestService service) {
        swarm.deploy(service);
        pass(1);
    }

    private void update(TestService service) {
        deploy(service);
        deploy(service.image(V2));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            swarm.runTasks("web");
            swarm.advance(Duration.ofSeconds(1));
        }
        swarm.runTasks("web");
    }

    private ServiceInfo service() {
        return swarm.view().service("web").orElseThrow();
    }

    private List<String> images() {
        return swarm.runningImages("web");
    }

    private TaskInfo task(boolean outdated) {
        return swarm.view().tasks(service().id()).stream()
                .filter(task -> task.outdated() == outdated && !task.stopping())
                .min(Comparator.comparing(TaskInfo::slot))
                .orElseThrow();
    }

    private void decide(BiConsumer<SwarmTransaction, String> decision) throws InterruptedException {
        swarm.swarm().update(tx -> decision.accept(tx, service().id()));
        pass(1);
    }

    private void passCheck() throws InterruptedException {
        decide((tx, id) -> tx.passCheck(id, CHECK));
    }

    @Test
    void waitsBesideOldTasksUntilPromoted() throws InterruptedException {
        update(web(3));
        swarm.changeLeader();
        pass(15);
        swarm.advance(Duration.ofDays(3));
        assertThat(images()).containsExactly(V1, V1, V1, V2);
        assertThat(service().reason()).isEqualTo("1 canary is running, waiting for promotion");

        decide(SwarmTransaction::promote);
        pass(10);
        assertThat(images()).containsExactly(V2, V2, V2);
        assertThat(service().updateState()).isEqualTo(UpdateState.NONE);
        assertThat(service().checkedUpdate()).isEmpty();
    }

    @Test
    void switchesAllTasksAtOnceForBlueGreen() throws InterruptedException {
        update(web(2).option(CANARY, "5"));
        assertThat(images()).containsExactly(V1, V1, V2, V2);
        decide(SwarmTransaction::promote);
        assertThat(images()).containsExactly(V2, V2);
    }

    @Test
    void rollbackStopsOnlyTheCanary() {
        update(web(2));
        String old = task(true).id();
        swarm.rollBack("web");
        pass(10);
        assertThat(images()).containsExactly(V1, V1);
        assertThat(task(false).id()).isEqualTo(old);
        assertThat(service().updateState()).isEqualTo(UpdateState.NONE);
    }

    @Test
    void replacesFailedOldTaskInOldRevision() {
        update(web(1));
        swarm.exitTask(task(true).id(), 1);
        pass(10);
        assertThat(images()).containsExactly(V1, V2);
        assertThat(service().updateState()).isEqualTo(UpdateState.UPDATING);
    }

    @Test
    void replacesTasksOfLostNodeInTheirRevisions() {
        swarm.addNode("a");
        swarm.addNode("b");
        update(web(3));
        swarm.setNodeDown(task(false).nodeId().orElseThrow(), true);
        pass(10);
        assertThat(images()).containsExactly(V1, V1, V1, V2);
        assertThat(service().reason()).contains("waiting for promotion");
    }

    @Test
    void scalesWithOldRevision() {
        update(web(2));
        deploy(web(4).image(V2));
        assertThat(images()).containsExactly(V1, V1, V1, V1, V2);
        deploy(web(1).image(V2));
        assertThat(images()).containsExactly(V1, V2);
        swarm.rollBack("web");
        pass(10);
        assertThat(images()).containsExactly(V1);
    }

    @Test
    void scalingDownKeepsCanary() {
        update(web(3));
        String canary = task(false).id();
        deploy(web(2).image(V2));
        assertThat(images()).containsExactly(V1, V1, V2);
        assertThat(task(false).id()).isEqualTo(canary);
    }

    @Test
    void secondDeployReplacesCanaryAndKeepsRollbackTarget() {
        update(web(2));
        deploy(web(2).image(V3));
        assertThat(images()).containsExactly(V1, V1, V3);
        swarm.rollBack("web");
        pass(10);
        assertThat(images()).containsExactly(V1, V1);
    }

    @Test
    void deployOfOldRevisionEndsCanary() {
        update(web(2));
        deploy(web(2));
        pass(10);
        assertThat(images()).containsExactly(V1, V1);
        assertThat(service().updateState()).isEqualTo(UpdateState.NONE);
    }

    @Test
    void canaryThatFailsLongAfterItsStartFailsUpdate() {
        update(web(2).failureAction("rollback"));
        pass(60);
        swarm.exitTask(task(false).id(), 1);
        pass(20);
        assertThat(images()).containsExactly(V1, V1);
        assertThat(service().updateState()).isEqualTo(UpdateState.ROLLED_BACK);
    }

    @Test
    void promotesAutomaticallyOnlyWhilePluginRuns() {
        swarm.start(promoter);
        update(web(2).option(AUTO_PROMOTE, "30s"));
        pass(25);
        swarm.stop(promoter);
        pass(20);
        assertThat(images()).containsExactly(V1, V1, V2);
        swarm.start(promoter);
        pass(10);
        assertThat(images()).containsExactly(V2, V2);
        assertThat(service().updateState()).isEqualTo(UpdateState.NONE);
    }

    @Test
    void lostCanaryRestartsTimeUntilPromotion() {
        swarm.addNode("a");
        swarm.start(promoter);
        update(web(2).option(AUTO_PROMOTE, "30s"));
        pass(20);
        swarm.setNodeDown(task(false).nodeId().orElseThrow(), true);
        pass(20);
        assertThat(images()).containsExactly(V1, V1, V2);
        pass(20);
        assertThat(images()).containsExactly(V2, V2);
    }

    @Test
    void checkHoldsEachStepAndTheEnd() throws InterruptedException {
        update(TestService.replicated("web", 2).option(CHECK, "true"));
        pass(30);
        assertThat(images()).containsExactly(V1, V1);
        assertThat(service().reason()).isEqualTo("update in progress, waiting for smoke-test");
        passCheck();
        assertThat(images()).containsExactly(V1, V2);
        passCheck();
        pass(30);
        assertThat(images()).containsExactly(V2, V2);
        assertThat(service().updateState()).isEqualTo(UpdateState.UPDATING);
        passCheck();
        assertThat(service().updateState()).isEqualTo(UpdateState.NONE);
    }

    @Test
    void promotionRepeatsChecks() throws InterruptedException {
        update(web(1).option(CHECK, "true"));
        passCheck();
        passCheck();
        decide(SwarmTransaction::promote);
        assertThat(images()).containsExactly(V1, V2);
        passCheck();
        assertThat(images()).containsExactly(V2);
    }

    @Test
    void updateContinuesWithoutRemovedCheck() {
        update(TestService.replicated("web", 1).option(CHECK, "true"));
        deploy(TestService.replicated("web", 1).image(V2));
        pass(10);
        assertThat(images()).containsExactly(V2);
        assertThat(service().updateState()).isEqualTo(UpdateState.NONE);
    }

    @Test
    void failedCheckRollsBackAndKeepsReason() throws InterruptedException {
        update(web(2).option(CHECK, "true").failureAction("rollback"));
        passCheck();
        decide((tx, id) -> tx.failUpdate(id, "the page is empty"));
        pass(10);
        assertThat(service().updateState()).isEqualTo(UpdateState.ROLLED_BACK);
        assertThat(images()).containsExactly(V1, V1);
        assertThat(service().updateFailure()).isEqualTo("the page is empty");
    }

    @Test
    void pausedCanaryCannotBePromotedAndResumesAsCanary() throws InterruptedException {
        TestService service = web(2).option(CHECK, "true");
        update(service);
        passCheck();
        decide((tx, id) -> tx.failUpdate(id, "the page is empty"));
        assertThatThrownBy(() -> decide(SwarmTransaction::promote))
                .hasMessage("cannot promote service web: update paused because the page is empty");

        deploy(service.image(V2));
        passCheck();
        assertThat(images()).containsExactly(V1, V1, V2);
        assertThat(service().reason()).contains("waiting for promotion");
    }

    @Test
    void failureActionContinueIgnoresFailedCheck() throws InterruptedException {
        update(TestService.replicated("web", 2).option(CHECK, "true").failureAction("continue"));
        decide((tx, id) -> tx.failUpdate(id, "the page is empty"));
        pass(10);
        assertThat(images()).containsExactly(V2, V2);
    }

    @Test
    void refusesUnsuitableServices() {
        assertThatThrownBy(() -> swarm.deploy(web(1).volume("data")))
                .hasMessageContaining("two revisions would write to the local volume data");
        assertThatThrownBy(() -> swarm.deploy(TestService.job("web").option(CANARY, "1")))
                .hasMessageContaining("mode is not replicated");
        assertThatThrownBy(() -> swarm.deploy(web(1).option(CANARY, "one")))
                .hasMessage("invalid number of canaries \"one\"");
        assertThatThrownBy(() -> new CanaryOptions()
                        .validate(web(1).option(AUTO_PROMOTE, "5").definition(), List.of()))
                .hasMessageContaining("invalid --update-auto-promote \"5\"");
    }
}
