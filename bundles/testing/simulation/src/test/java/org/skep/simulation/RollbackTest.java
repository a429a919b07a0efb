package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.revision.StackRelease;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.simulation.host.Container;
import org.skep.simulation.manager.Clients;
import org.skep.stacks.StackMembers;

/** Fixed examples of the rules of rollbacks. */
@Tag("slow")
class RollbackTest {
    private static final String AFTER_MIGRATION = "depends_on: {migrate: {condition: service_completed_successfully}}";
    private final World world;

    RollbackTest() throws IOException {
        world = new World(1, 2);
    }

    @AfterEach
    void close() throws IOException {
        world.close();
        assertThat(world.violations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"good1", "good2"})
    void plannedStopFailsNoRelease(String database) {
        String file =
                "web: {image: 'app:%s', x-skep: {update: {canary: 1}}}, db: {image: 'app:%s', deploy: {placement: {constraints: [node.hostname==host2]}}}";
        deploy("", file.formatted("good1", "good1"));
        deploy("--rollback-on-failure", file.formatted("good2", database));
        run("node drain --wait host2");
        assertThat(images("web")).containsExactlyInAnyOrder("app:good1", "app:good2");
    }

    @Test
    void releaseWaitsForUnchangedDependency() {
        String file =
                "web: {image: 'app:%s', depends_on: [db]}, db: {image: db, deploy: {placement: {constraints: [node.hostname==host2]}}}";
        deploy("", file.formatted("good1"));
        world.hosts.get(1).powerOff(/* orderly= */ false);
        world.time.advance(60);
        assertThat(deploy("--rollback-on-failure", file.formatted("good2")).output())
                .contains("did not converge", "The release continues");
        new Faults(world).endAll();
        world.time.advance(60);
        assertThat(images("web")).containsExactly("app:good2");
    }

    @ParameterizedTest
    @CsvSource({
        "rollback, service_started",
        "rollback, service_healthy",
        "'', service_healthy",
        "--rollback-on-failure, service_healthy"
    })
    void releaseContinuesUntilCrashingDependencyHasRecovered(String command, String condition) {
        String file = "web: {image: 'app:%s', depends_on: {db: {condition: %s}}}, db: {image: db}";
        deploy("", file.formatted("good1", condition));
        deploy("", file.formatted("good2", condition));
        world.hosts.forEach(host -> host.failingServices.add("app_db"));
        world.working("app_db").forEach(container -> container.end(1));
        world.time.advance(20);
        Clients.Result result = command.equals("rollback")
                ? world.run("stack rollback app")
                : deploy(command, file.formatted("good1", condition));
        new Faults(world).endAll();
        for (int second = 0; second < 150; second++) {
            world.time.advance(1);
            assertThat(newestResult()).isIn(StackRelease.Result.IN_PROGRESS, StackRelease.Result.SUCCEEDED);
        }
        assertThat(images("web")).containsExactly("app:good1");
        assertThat(newestResult()).isEqualTo(StackRelease.Result.SUCCEEDED);
        assertThat(result.output()).contains("did not converge", "The release continues");
    }

    @Test
    void failedRollbackSucceedsWhenItsUpdateCompletes() {
        deploy("", "web: {image: 'app:good1'}");
        deploy("", "web: {image: 'app:good2'}");
        world.hosts.forEach(host -> host.failingServices.add("app_web"));
        assertThat(world.run("stack rollback app").output())
                .contains("did not converge")
                .doesNotContain("The release continues");
        world.time.advance(5);
        assertThat(newestResult()).isEqualTo(StackRelease.Result.FAILED);
        new Faults(world).endAll();
        run("service update app_web");
        assertThat(images("web")).containsExactly("app:good1");
        assertThat(newestResult()).isEqualTo(StackRelease.Result.SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mode: replicated-job", "restart_policy: {condition: none}"})
    void rollbackDoesNotRepeatTheMigration(String mode) {
        deploy("", withMigration(mode, "good1", "good1"));
        deploy("--rollback-on-failure", withMigration(mode, "good2", "crash2"));
        assertThat(images("web")).containsExactly("app:good1");
        assertThat(world.log)
                .filteredOn(line -> line.contains("starts: app_migrate"))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mode: replicated-job", "restart_policy: {condition: none}"})
    void oldTasksRestartAfterFailedMigration(String mode) {
        String others = ", front: {image: front, depends_on: [web]}, worker: {image: worker, " + AFTER_MIGRATION + "}";
        run("swarm update --task-history-limit 1");
        deploy("", withMigration(mode, "good1", "good1") + others);
        deploy("", withMigration(mode, "crash2", "good2") + others);
        world.hosts.forEach(host -> host.working().forEach(container -> container.end(1)));
        world.time.advance(30);
        assertThat(images("web")).containsExactly("app:good1");
        assertThat(List.of("front", "worker")).allMatch(name -> images(name).size() == 1);
        run("stack rollback app");
        assertThat(world.run("stack rollback --to 2 app").succeeded()).isFalse();
        assertThat(images("web")).containsExactly("app:good1");
    }

    private static String withMigration(String mode, String migration, String web) {
        return "migrate: {image: 'app:%s', command: finite, deploy: {%s}}, web: {image: 'app:%s', %s}"
                .formatted(migration, mode, web, AFTER_MIGRATION);
    }

    @Test
    void servingPartOfFailedReleaseIsTheTarget() {
        deploy("", "web: {image: 'app:good1'}");
        deploy("", "web: {image: 'app:good2'}, worker: {image: 'app:crash2'}");
        deploy("--rollback-on-failure", "web: {image: 'app:crash3'}, worker: {image: 'app:good3'}");
        assertThat(images("web")).containsExactly("app:good2");
        assertThat(world.services()).hasSize(1);
        run("stack rollback --to 1 app");
        assertThat(images("web")).containsExactly("app:good1");
    }

    @Test
    void automaticRollbackKeepsLaterUpdate() {
        String file = "web: {image: 'app:TAG', x-skep: {update: {canary: 1}}}, api: {image: 'app:TAG'}";
        deploy("", file.replace("TAG", "good1"));
        deploy("--rollback-on-failure", file.replace("TAG", "good2"));
        run("service update --no-resolve-image --image app:hotfix app_api");
        assertThat(run("stack rollback --dry-run app")).contains("app:hotfix -> app:good1", "undoes a later update");
        run("service rollback app_web");
        assertThat(images("api")).containsExactly("app:hotfix");
    }

    @Test
    void rollbackNamesWhatReturnsAndWhatStays() {
        deploy("", "web: {image: 'app:good1'}, db: {image: db}");
        deploy("", "web: {image: 'app:good2'}, db: {image: db}");
        run("service scale app_web=2");
        assertThat(List.of(run("stack rollback --dry-run app"), run("stack rollback app")))
                .allSatisfy(output -> assertThat(output)
                        .contains(
                                "app:good2 -> app:good1",
                                "service app_web keeps its later changes: replicas 1 -> 2",
                                "service app_db stays"));
    }

    @Test
    void serviceRollbackDoesNotSilentlyUndoRotation() {
        world.run(Clients.ADMIN, "secret create key -", "old");
        run("service create --no-resolve-image --name web --secret key web");
        world.run(Clients.ADMIN, "secret update key -", "new");
        world.time.advance(30);
        long index = world.view().index();
        assertThat(run("service rollback --dry-run web")).contains("earlier version of secret key");
        assertThat(world.view().index()).isEqualTo(index);
        assertThat(run("service rollback web")).contains("earlier version of secret key");
        assertThat(run("service rollback web")).doesNotContain("earlier version");
    }

    @Test
    void dockerClientIsWarnedAboutRemovedRoute() {
        deploy("", "web: {image: web, x-skep: {routes: ['shop.test:80']}}");
        assertThat(world.clients
                        .dockerUpdate(
                                Clients.ADMIN,
                                world.services().get(0),
                                spec -> spec.getAnnotationsBuilder().removeLabels("skep.route"))
                        .output())
                .contains("removes the route shop.test:80");
    }

    @ParameterizedTest
    @CsvSource({
        "mode: replicated-job, renamed",
        "restart_policy: {condition: none}, renamed",
        "mode: replicated-job, updated",
        "mode: replicated-job, old version"
    })
    void rollbackNeedsNoHistoryOfTheJob(String mode, String variant) {
        deploy("", withMigration(mode, "good1", "good1"));
        deploy(
                "--prune",
                withMigration(mode, "good2", "crash2")
                        .replace("migrate", variant.equals("renamed") ? "schema" : "migrate"));
        if (variant.equals("updated")) {
            run("service update --env-add DEBUG=1 app_migrate");
        } else if (variant.equals("old version")) {
            world.manager.store.write(tx -> world.services()
                    .forEach(service -> tx.update(service.toBuilder()
                            .clearCompletedPrograms()
                            .clearStartedPrograms()
                            .build())));
        }
        world.hosts.forEach(host -> host.failingServices.add("app_migrate"));
        run("stack rollback app");
        assertThat(images("web")).containsExactly("app:good1");
    }

    @Test
    void rollbackRunsJobThatHadNotCompleted() {
        deploy("", withMigration("mode: replicated-job", "crash1", "good1"));
        deploy("", withMigration("mode: replicated-job", "crash2", "good2"));
        assertThat(world.run("stack rollback app").output()).contains("did not converge");
        assertThat(images("web")).isEmpty();
    }

    @Test
    void revisionOfRollbackHasWhatTheRollbackRestored() {
        deploy("", "web: {image: 'app:good1'}");
        run("service update --no-resolve-image --image app:good2 app_web");
        deploy("", "web: {image: 'app:good3'}");
        run("stack rollback app");
        deploy("", "web: {image: 'app:good4'}");
        run("stack rollback --to 3 app");
        assertThat(images("web")).containsExactly("app:good2");
    }

    @Test
    void rollbackNamesAServiceThatALaterImageMayNeed() {
        deploy("", "web: {image: 'app:good1'}");
        deploy("", "web: {image: 'app:good1'}, cache: {image: cache}");
        run("service update --no-resolve-image --image app:good3 app_web");
        assertThat(run("stack rollback app")).contains("removes service app_cache, which a later update may need");
        assertThat(world.services()).hasSize(1);
    }

    @Test
    void rollbackExplainsStackWithoutHistory() {
        run("service create --no-resolve-image --name app_web -l com.docker.stack.namespace=app web");
        assertThat(world.run("stack rollback app").output()).contains("has no history", "service rollback");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause", "rollback"})
    void failedLaterUpdateFailsNoRelease(String action) {
        String file = "web: {image: 'app:TAG', x-skep: {update: {canary: 1}}}, api: {image: 'app:TAG'}";
        deploy("", file.replace("TAG", "good1"));
        deploy("--rollback-on-failure", file.replace("TAG", "good2"));
        run("service update --replicas 2 --env-add A=1 app_api");
        run("service update -d --no-resolve-image --image app:crash --update-failure-action " + action + " app_api");
        assertThat(images("web")).contains("app:good2");
    }

    @Test
    void rollbackNamesTheCommandThatRunsSkippedJob() {
        deploy("", withMigration("mode: replicated-job", "good1", "good1"));
        deploy("", withMigration("mode: replicated-job", "crash2", "good2"));
        String command = "service update --force app_migrate";
        assertThat(run("stack rollback app")).contains(command);
        run(command);
        assertThat(world.log)
                .filteredOn(line -> line.contains("starts: app_migrate"))
                .hasSize(2);
    }

    @Test
    void serviceRollbackStopsNoTaskForRevisionThatMustWait() {
        deploy("", withMigration("mode: replicated-job", "good1", "good1"));
        deploy("", withMigration("mode: replicated-job", "good2", "good2"));
        world.manager.store.write(tx -> world.services()
                .forEach(service ->
                        tx.update(service.toBuilder().clearStartedPrograms().build())));
        run("service update -d --no-resolve-image --image app:crash app_migrate");
        assertThat(world.run("service rollback app_web").output()).contains("did not converge");
        assertThat(images("web")).containsExactly("app:good2");
    }

    @Test
    void releaseWithCompletedServiceServes() {
        deploy("", withMigration("restart_policy: {condition: none}", "good1", "good1"));
        assertThat(world.services()).allMatch(service -> SpecsInUse.hasAllTasks(world.view(), service));
    }

    @Test
    void revisionOfRollbackHasServiceThatAnotherClientAdded() {
        deploy("", "web: {image: 'app:good1'}");
        run("service create --no-resolve-image --name app_api -l com.docker.stack.namespace=app app:good2");
        deploy("", "web: {image: 'app:good3'}, api: {image: 'app:good3'}");
        run("stack rollback app");
        deploy("--prune", "web: {image: 'app:good4'}");
        run("stack rollback --to 3 app");
        assertThat(images("api")).containsExactly("app:good2");
    }

    @Test
    void rollbackToRevisionRunsJobThatHadFailedInThatRevision() {
        String failed = withMigration("mode: replicated-job", "crash1", "good1");
        deploy("", failed);
        deploy("", failed + ", api: {image: api}");
        assertThat(newestResult()).isEqualTo(StackRelease.Result.SUCCEEDED);
        deploy("", withMigration("mode: replicated-job", "crash3", "good3"));
        assertThat(world.run("stack rollback --to 2 app").output()).contains("did not converge");
        assertThat(images("web")).isEmpty();
    }

    @Test
    void anotherImageDoesNotMakeTheFirstReleaseSucceed() {
        deploy("", "web: {image: 'app:crash1'}");
        run("service update --no-resolve-image --image app:good2 app_web");
        assertThat(newestResult()).isEqualTo(StackRelease.Result.FAILED);
        deploy("--rollback-on-failure", "web: {image: 'app:crash3'}");
        assertThat(images("web")).containsExactly("app:good2");
    }

    @Test
    void quietRollbackNamesWhatItOverwrites() {
        deploy("", "web: {image: 'app:good1'}");
        deploy("", "web: {image: 'app:good2'}");
        run("service update --no-resolve-image --image app:hotfix app_web");
        assertThat(run("stack rollback --quiet --to 1 app")).contains("undoes a later update");
    }

    @Test
    void restoreOfTheSwarmDoesNotRepeatTheMigration() throws InterruptedException {
        deploy("", withMigration("mode: replicated-job", "good1", "good1"));
        StackMembers backup = new StackMembers(StackMembers.ANY_STACK, world.view());
        deploy("", withMigration("mode: replicated-job", "good2", "good2"));
        world.manager.stacks.restore(backup, Revisions.SWARM, /* dryRun= */ false, tx -> List.of());
        world.time.advance(60);
        assertThat(images("web")).containsExactly("app:good1");
        assertThat(world.log)
                .filteredOn(line -> line.contains("starts: app_migrate"))
                .hasSize(2);
    }

    private Clients.Result deploy(String flags, String services) {
        Clients.Result result = world.run(
                Clients.ADMIN,
                "stack deploy --resolve-image never -c - " + flags + " app",
                "services: {" + services + "}");
        world.time.advance(30);
        return result;
    }

    private String run(String line) {
        Clients.Result result = world.run(line);
        assertThat(result.succeeded()).as(result.output()).isTrue();
        world.time.advance(30);
        return result.output();
    }

    private StackRelease.Result newestResult() {
        return Revisions.of(world.view(), Revisions.ofStack("app"))
                .get(0)
                .getRelease()
                .getResult();
    }

    private List<String> images(String service) {
        return world.working("app_" + service).stream().map(Container::image).toList();
    }
}
