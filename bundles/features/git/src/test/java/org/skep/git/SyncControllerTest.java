package org.skep.git;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;
import static org.skep.git.GitFixture.INTERVAL;
import static org.skep.git.GitFixture.SERVICE;
import static org.skep.git.GitFixture.STACK;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.stack.StackUser;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.PluginUsage;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.webhook.WebhookHandler;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class SyncControllerTest {

    private final GitFixture git = new GitFixture();
    private final TestSwarm swarm = git.swarm;

    @BeforeEach
    void deployFirstCommit() throws InterruptedException {
        git.add(Map.of());
        assertThat(git.state()).isEqualTo("deploying  c1");
        git.finishRelease();
        assertThat(git.state()).isEqualTo("synced c1 c1");
    }

    @AfterEach
    void close() {
        git.close();
    }

    private void sync() {
        git.run(new StackSync(swarm.swarm(), git), "--detach", STACK);
    }

    private void release(String commit, String files) {
        git.pushAndPoll(commit, files);
        git.finishRelease();
    }

    private void pollOften() {
        swarm.advance(INTERVAL.multipliedBy(5));
    }

    @Test
    void stackWithABuiltImageUsesTheBuilds() {
        GitUsage usage = new GitUsage(swarm.swarm());
        assertThat(usage.uses()).extracting(PluginUsage.Use::bundle).containsExactly("org.skep.git");

        swarm.deployStack(
                STACK, "c2", TestService.replicated(GitFixture.SERVICE, 1).image("skep.internal/web:1"));
        assertThat(usage.uses()).extracting(PluginUsage.Use::bundle).contains("org.skep.builds");
    }

    @Test
    void listsTheStacksOfAUser() throws InterruptedException {
        assertThat(git.source.stacksOf("ann")).containsExactly(STACK);
        assertThat(git.source.stacksOf("ci")).isEmpty();
    }

    @Test
    void repeatedFilesAreDeployedWithTheLesserRights() {
        git.lesserUser = Optional.of(new StackUser("ci", "id"));
        sync();
        git.push("c2", "v2");
        sync();
        release("c3", "v1");

        assertThat(git.deployUsers).containsExactly("ann", "ci", "ann", "ann");
    }

    @Test
    void checksOncePerIntervalAndDeploysOnlyNewFiles() {
        git.checks = 0;
        pollOften();
        assertThat(git.checks).isEqualTo(5);

        release("c2", "v2");
        release("c3", "v2");

        assertThat(git.deploys).containsExactly("c1", "c2");
        assertThat(git.state()).isEqualTo("synced c3 c3");
        assertThat(git.conditions()).isEmpty();
    }

    @Test
    void keepsNoOldStateOfTheSwarmInMemory() {
        List<WeakReference<Object>> views = new ArrayList<>();
        swarm.stop(git.controller);
        swarm.start(proxy(
                Controller.class,
                (self, method, arguments) -> method.getName().equals("reconcile")
                        ? git.controller.reconcile(recordingViews((Swarm) arguments[0], views))
                        : method.invoke(git.controller, arguments)));
        pollOften();

        assertThat(views).isNotEmpty();
        eventually("the views are garbage collected", () -> {
            System.gc();
            return views.stream().allMatch(view -> view.get() == null);
        });
    }

    private static Swarm recordingViews(Swarm target, List<WeakReference<Object>> views) {
        return proxy(Swarm.class, (self, method, arguments) -> {
            Object result = method.invoke(target, arguments);
            if (method.getName().equals("view")) {
                views.add(new WeakReference<>(result));
            }
            return result;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void reportsABrokenCommitOnceAndRetriesOnlyOnRequest() throws InterruptedException {
        git.pushAndPoll("c2", "broken");
        pollOften();
        swarm.changeLeader();
        git.pushAndPoll("c3", "broken");

        assertThat(git.deploys).containsExactly("c1", "c2");
        assertThat(git.events()).containsExactly("deploy", "fail");
        assertThat(git.state()).isEqualTo("failed c1 c3");
        assertThat(git.conditions())
                .extracting(Condition::summary)
                .containsExactly(
                        "Stack shop was not updated: commit c2 failed, cannot build; see \"stack ls --no-trunc\""
                                + " (deployed c1, newest c3)");
        git.source.printDeployLog(STACK, false, git.session);
        assertThat(git.output.toString(StandardCharsets.UTF_8))
                .isEqualTo("Deploying commit c2 of https://example.com/shop\nbuilding broken\n");

        sync();
        release("c4", "v2");
        assertThat(git.deploys).containsExactly("c1", "c2", "c3", "c4");
        assertThat(git.conditions()).isEmpty();
    }

    @Test
    void retriesACommitOnceWhenItsImageAppears() {
        git.pushAndPoll("c2", "unpulled");
        pollOften();
        assertThat(git.deploys).containsExactly("c1", "c2");

        git.registry = List.of("host:5000/web:2");
        pollOften();

        assertThat(git.deploys).containsExactly("c1", "c2", "c2");
    }

    @Test
    void stoppedServicePausesTheDeploys() {
        swarm.setStopped(GitFixture.SERVICE, true);
        git.pushAndPoll("c2", "v2");
        pollOften();
        assertThat(git.state()).isEqualTo("stopped c1 c1");
        assertThat(git.conditions()).isEmpty();

        swarm.setStopped(GitFixture.SERVICE, false);
        pollOften();
        assertThat(git.deploys).containsExactly("c1", "c2");
    }

    @Test
    void aCommitThatCannotBeArchivedFailsOnce() {
        git.pushAndPoll("c2", "submodule");
        pollOften();

        assertThat(git.stack().error()).isEqualTo("commit c2 failed: theme is a submodule");
        assertThat(git.events()).containsExactly("deploy", "fail");
    }

    @Test
    void keepsCheckingWhileTheServerOrTheUserIsUnavailable() {
        git.connectError = Optional.of(SkepException.user("GIT_FAILED", "no response", ""));
        git.pushAndPoll("c2", "v2");
        assertThat(git.state()).isEqualTo("check failed c1 c1");
        assertThat(git.conditions()).extracting(Condition::type).containsExactly("git-check-failed");

        git.connectError = Optional.empty();
        git.userError = Optional.of(SkepException.user("USER_REMOVED", "ann was removed", ""));
        git.checks = 0;
        pollOften();
        assertThat(git.stack().error()).isEqualTo("ann was removed");
        assertThat(git.checks).isZero();

        git.userError = Optional.empty();
        release("c2", "v2");
        assertThat(git.state()).isEqualTo("synced c2 c2");
    }

    @Test
    void anUnreadableRepositoryDoesNotReplaceTheSource() {
        git.connectError = Optional.of(SkepException.user("GIT_FAILED", "no such repository", ""));

        assertThatThrownBy(() -> git.add(Map.of("--git", "https://example.com/typo")))
                .hasMessage("no such repository");
        assertThat(git.stack().source().location().url()).endsWith("/shop");
    }

    @Test
    void anAutomaticRollbackFailsTheCommitButDoesNotSuspend() {
        git.pushAndPoll("c2", "v2");
        swarm.runTasks(SERVICE);
        swarm.view().tasks(swarm.view().service(SERVICE).orElseThrow().id()).stream()
                .filter(task -> task.state() == TaskInfo.State.RUNNING)
                .forEach(task -> swarm.exitTask(task.id(), 1));
        git.finishRelease();
        pollOften();

        assertThat(git.state()).isEqualTo("rolled back c1 c2");
        assertThat(git.stack().error()).startsWith("commit c2 was rolled back: shop_web");
        assertThat(git.events()).containsExactly("deploy", "fail");

        release("c3", "v3");
        assertThat(git.state()).isEqualTo("synced c3 c3");
    }

    @Test
    void aNewerCommitDoesNotWaitForARelease() {
        git.pushAndPoll("c2", "canary");
        git.finishRelease();
        pollOften();
        assertThat(git.state()).isEqualTo("deploying c1 c2");

        git.push("c3", "v3");
        sync();
        assertThat(git.state()).isEqualTo("deploying c1 c3");

        git.finishRelease();
        assertThat(git.state()).isEqualTo("synced c3 c3");
    }

    @Test
    void aManualRollbackSuspendsAndItsCommitDoesNotReturn() {
        release("c2", "v2");
        swarm.rollBackStack(STACK);
        assertThat(git.state()).isEqualTo("suspended c1 c2");
        assertThat(git.conditions().get(0).summary()).contains("test rolled back the stack");

        git.run(new StackResume(swarm.swarm()), STACK);
        pollOften();
        assertThat(git.state()).isEqualTo("rolled back c1 c2");

        release("c3", "v3");
        assertThat(git.deploys).containsExactly("c1", "c2", "c3");
    }

    @Test
    void aRollbackOfAServiceWhileThePluginIsStoppedSuspendsToo() {
        release("c2", "v2");
        swarm.stop(git.controller);
        swarm.rollBack(SERVICE);
        git.push("c3", "v3");
        swarm.start(git.controller);
        pollOften();
        assertThat(git.deploys).containsExactly("c1", "c2");

        sync();
        git.finishRelease();
        assertThat(git.state()).isEqualTo("suspended c3 c3");
    }

    @Test
    void reportsDriftWithoutRepairingIt() {
        git.drift = Map.of(SERVICE, "image web:v1 -> web:fix");
        swarm.deploy(GitFixture.web("fix").label("com.docker.stack.namespace", STACK));
        pollOften();
        assertThat(git.state()).isEqualTo("drifted c1 c1");
        assertThat(git.conditions().get(0).summary()).contains("stack ls").doesNotContain("web:fix");

        sync();
        git.finishRelease();
        assertThat(git.state()).isEqualTo("synced c1 c1");
    }

    @Test
    void aNewLeaderRepeatsAnInterruptedBuild() {
        git.duringBuild = swarm::loseLeader;
        git.pushAndPoll("c2", "v2");
        assertThat(git.state()).isEqualTo("building c1 c2");

        swarm.electLeader();
        git.finishRelease();
        assertThat(git.deploys).containsExactly("c1", "c2", "c2");
        assertThat(git.state()).isEqualTo("synced c2 c2");
    }

    @Test
    void aBuildMayTakeLongerThanAMinuteButNotForever() {
        git.duringBuild = () -> swarm.advance(Duration.ofMinutes(20));
        release("c2", "v2");
        assertThat(git.state()).isEqualTo("synced c2 c2");

        git.duringBuild = () -> swarm.advance(SyncOperation.TIMEOUT);
        git.pushAndPoll("c3", "v3");
        assertThat(git.stack().error()).isEqualTo("commit c3 failed: the deploy took longer than 30 minutes");
    }

    @Test
    void unlinkEndsThePollingAndKeepsTheServices() {
        git.run(new StackUnlink(swarm.swarm()), STACK);
        git.pushAndPoll("c2", "v2");
        git.run(new StackUnlink(swarm.swarm()), "--if-exists", STACK);

        assertThat(swarm.view().get(Source.TYPE, STACK)).isEmpty();
        assertThat(swarm.view().releases(STACK)).hasSize(1);
        assertThat(swarm.view().services(STACK)).isNotEmpty();
    }

    @Test
    void suspendCancelsABuild() {
        git.duringBuild = () -> git.run(new StackSuspend(swarm.swarm()), STACK);
        git.pushAndPoll("c2", "v2");
        pollOften();
        assertThat(git.stack().revisions()).hasSize(1);

        git.run(new StackResume(swarm.swarm()), STACK);
        git.finishRelease();
        assertThat(git.state()).isEqualTo("synced c2 c2");
    }

    @Test
    void aStackThatIsRemovedDuringABuildStaysRemoved() {
        git.duringBuild = () -> swarm.removeStack(STACK);
        git.pushAndPoll("c2", "v2");
        pollOften();

        assertThat(swarm.view().services()).isEmpty();
        assertThat(swarm.view().resources(Source.TYPE)).isEmpty();
        assertThat(swarm.view().resources(SyncState.LOG)).isEmpty();
    }

    private int webhook(String stack, String header, String value) throws Exception {
        return webhook(stack, Map.of(header, value));
    }

    private int webhook(String stack, Map<String, String> headers) throws Exception {
        InputStream body = new ByteArrayInputStream("what do ya want for nothing?".getBytes(StandardCharsets.UTF_8));
        int status = new GitWebhook(swarm.swarm())
                .handle(new WebhookHandler.Request(stack, headers, body))
                .status();
        swarm.settle();
        return status;
    }

    @Test
    void onlyASignedWebhookStartsACheck() throws Exception {
        // Test case 2 of RFC 4231.
        String signature = "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843";
        assertThat(webhook(STACK, "x-gitlab-token", "")).isEqualTo(403);
        swarm.setSecret("hook", "Jefe\r\n");
        git.add(Map.of("--git-webhook-secret", "hook"));
        git.checks = 0;

        assertThat(webhook(STACK, "x-hub-signature-256", "sha256=" + "0".repeat(64)))
                .isEqualTo(403);
        assertThat(webhook(STACK, "x-gitlab-token", "wrong")).isEqualTo(403);
        assertThat(webhook(STACK, "accept", "*")).isEqualTo(403);
        assertThat(webhook("blog", "x-gitlab-token", "Jefe")).isEqualTo(403);
        assertThat(git.checks).isZero();

        assertThat(webhook(STACK, "x-hub-signature-256", "sha256=" + signature)).isEqualTo(202);
        assertThat(webhook(STACK, "x-gitea-signature", signature)).isEqualTo(202);
        assertThat(webhook(STACK, "x-forgejo-signature", signature)).isEqualTo(202);
        assertThat(webhook(STACK, "x-gitlab-token", "Jefe")).isEqualTo(202);
        assertThat(webhook(STACK, "x-hub-signature", "sha256=" + signature)).isEqualTo(202);
        assertThat(git.checks).isEqualTo(5);
    }

    @Test
    void acceptsASigningTokenOfGitLab() throws Exception {
        swarm.setSecret("hook", "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=");
        git.add(Map.of("--git-webhook-secret", "hook"));
        // Computed with "openssl dgst -sha256 -hmac".
        String signatures = "v1,old v1,L7lD2+ipyw3rPlAakqQMfetOuSuz6y97BLONwpw8nVQ=";
        Function<String, Map<String, String>> headers =
                id -> Map.of("webhook-id", id, "webhook-timestamp", "1700000000", "webhook-signature", signatures);

        assertThat(webhook(STACK, headers.apply("id"))).isEqualTo(202);
        assertThat(webhook(STACK, headers.apply("other"))).isEqualTo(403);
    }

    @Test
    void refusesInvalidFlags() {
        assertThatThrownBy(() -> git.add(Map.of("--git-interval", "1s"))).hasMessageContaining("less than 10s");
        assertThatThrownBy(() -> git.add(Map.of("--git-secret", "none"))).hasMessage("secret none not found");
        assertThatThrownBy(() -> git.add(Map.of("--git-host-key", "x"))).hasMessageContaining("has no effect");
        assertThatThrownBy(() -> git.add(Map.of("--git", "git@example.com:shop", "--git-host-key", "x")))
                .hasMessageContaining("'x' is not a fingerprint");
    }

    @Test
    void aCommitThatAManualDeployReplacesIsNotDeployed() {
        git.pushAndPoll("c2", "canary");
        swarm.deployStack(STACK, "", GitFixture.web("manual"));
        git.finishRelease();

        assertThat(git.state()).isEqualTo("failed c1 c2");
        assertThat(git.stack().error()).endsWith("another deploy replaced the release");
    }

    @Test
    void restorePausesPollsAndRefusesDeploys() {
        swarm.setRestoreMode(RestoreMode.RESTORING);
        git.checks = 0;
        git.pushAndPoll("c2", "v2");
        assertThatThrownBy(this::sync).hasMessageContaining("is being restored");
        swarm.setRestoreMode(RestoreMode.REHEARSAL);
        pollOften();
        assertThatThrownBy(() -> git.add(Map.of())).hasMessageContaining("is a rehearsal");
        assertThat(git.checks).isZero();
        assertThat(git.conditions()).isEmpty();

        swarm.setRestoreMode(RestoreMode.NONE);
        assertThat(git.deploys).containsExactly("c1", "c2");
    }
}
