package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.rules.Revisions;
import org.skep.simulation.host.Container;
import org.skep.simulation.manager.Clients;
import org.skep.stacks.StackMembers;

/** Fixed examples of the rule that a job has completed only if its current version has run. */
@Tag("slow")
class JobVersionTest {
    private static final String NOT_RUN = "job app_migrate does not run";

    private final World world;
    private final JobExecutions executions;
    /** Without a restart policy in the file, a new dependent changes the job's policy, which runs the job. */
    private String mode = "mode: replicated-job, restart_policy: {condition: on-failure}";

    private String password = "old";
    private boolean awaited = true;

    JobVersionTest() throws IOException {
        world = new World(1, 1);
        executions = new JobExecutions(world, "app_migrate");
    }

    @AfterEach
    void close() throws IOException {
        world.close();
        assertThat(world.violations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mode: replicated-job", "mode: global-job", "restart_policy: {condition: none}"})
    void newConfigRunsBeforeTheDependentAndRollbacksSkipIt(String jobMode) {
        mode = jobMode;
        deploy("", "v1", "good1");
        assertThat(deploy("--dry-run", "v2", "good2")).contains("app_migrate (its tasks are replaced)");
        world.observed.afterStop = () -> world.require(schemas().contains("v2"), "the job runs first", schemas());
        assertThat(deploy("", "v2", "good2")).doesNotContain(NOT_RUN);
        run("stack rollback app");
        assertThat(web()).containsExactly("app:good1");
        run("stack rollback --to 2 app");
        assertThat(web()).containsExactly("app:good2");
        deploy("", "v2", "good3");
        assertThat(schemas()).containsExactly("v1", "v2");
    }

    @Test
    void deployAfterRollbackDoesNotRepeatTheRestoredVersion() {
        deploy("", "v1", "good1");
        deploy("", "v2", "good2");
        run("stack rollback app");
        deploy("", "v1", "good3");
        assertThat(schemas()).containsExactly("v1", "v2");
    }

    @Test
    void rollbackSkipsWorkThatIsStoredWithoutVersions() {
        deploy("", "v1", "good1");
        deploy("", "v2", "good2");
        List<String> withoutVersions = service("app_migrate").getCompletedProgramsList().stream()
                .map(entry -> entry.split("/")[0])
                .distinct()
                .toList();
        world.manager.store.write(tx -> tx.update(service("app_migrate").toBuilder()
                .clearCompletedPrograms()
                .addAllCompletedPrograms(withoutVersions)
                .build()));
        deploy("", "v2", "good3");
        run("service rollback app_migrate");
        assertThat(schemas()).containsExactly("v1", "v2");
    }

    @Test
    void restoreOfTheSwarmDoesNotRepeatTheRestoredVersion() throws InterruptedException {
        deploy("", "v1", "good1");
        StackMembers backup = new StackMembers(StackMembers.ANY_STACK, world.view());
        deploy("", "v2", "good2");
        world.manager.stacks.restore(backup, Revisions.SWARM, /* dryRun= */ false, tx -> List.of());
        world.time.advance(60);
        assertThat(web()).containsExactly("app:good1");
        assertThat(schemas()).containsExactly("v1", "v2");
    }

    @Test
    void failedConfigFailsTheReleaseAndIsNotSkippedLater() {
        deploy("", "v1", "good1");
        world.hosts.get(0).failingServices.add("app_migrate");
        assertThat(deploy("--rollback-on-failure", "v2", "good2")).contains("was rolled back");
        assertThat(web()).containsExactly("app:good1");
        new Faults(world).endAll();
        run("stack rollback --to 2 app");
        assertThat(schemas()).containsExactly("v1", "v2");
    }

    @Test
    void jobWithoutDependentRunsWhenADependentIsAdded() {
        awaited = false;
        deploy("", "v1", "good1");
        assertThat(List.of(deploy("--dry-run", "v2", "good1"), deploy("", "v2", "good1"), deploy("", "v2", "good1")))
                .allSatisfy(output -> assertThat(output).contains(NOT_RUN).doesNotContain("app_migrate: completed"));
        assertThat(run("service wait app_migrate")).contains("only an earlier version");
        assertThat(schemas()).containsExactly("v1");
        awaited = true;
        assertThat(deploy("", "v2", "good2")).contains("app_migrate: completed");
        assertThat(schemas()).containsExactly("v1", "v2");
    }

    @Test
    void jobThatRunsForAnAddedDependentCanFailTheRelease() {
        awaited = false;
        deploy("", "v1", "good1");
        deploy("", "v2", "good1");
        awaited = true;
        world.hosts.get(0).failingServices.add("app_migrate");
        assertThat(deploy("--rollback-on-failure", "v2", "good2")).contains("was rolled back");
        assertThat(web()).containsExactly("app:good1");
    }

    @Test
    void dependencyFromDockerApiRunsTheJob() {
        awaited = false;
        deploy("", "v1", "good1");
        assertThat(run("config update app_schema -", "v2")).contains(NOT_RUN);
        world.clients.dockerUpdate(
                Clients.ADMIN,
                service("app_web"),
                spec -> spec.addDependsOnBuilder()
                        .setService("app_migrate")
                        .setCondition(ServiceDependency.Condition.COMPLETED));
        world.time.advance(30);
        assertThat(schemas()).containsExactly("v1", "v2");
    }

    @Test
    void contentThatReturnsBeforeTheJobRanNeedsNoRun() {
        awaited = false;
        deploy("", "v1", "good1");
        deploy("", "v2", "good1");
        awaited = true;
        deploy("", "v1", "good2");
        assertThat(schemas()).containsExactly("v1");
    }

    @Test
    void configUpdateRunsTheJobAndConfigRollbackSkipsIt() {
        deploy("", "v1", "good1");
        assertThat(run("config update app_schema -", "v2")).contains("job complete");
        assertThat(run("config rollback app_schema")).contains(NOT_RUN);
        deploy("", "v1", "good2");
        assertThat(schemas()).containsExactly("v1", "v2");
    }

    @Test
    void rotatedSecretRunsNoCompletedJob() {
        deploy("", "v1", "good1");
        assertThat(run("secret update app_password -", "new")).contains(NOT_RUN);
        password = "newer";
        assertThat(deploy("", "v1", "good2")).contains(NOT_RUN);
        assertThat(deploy("", "v1", "good3")).doesNotContain(NOT_RUN);
        assertThat(schemas()).containsExactly("v1");
    }

    @Test
    void deployWithCorrectedSecretRetriesFailedJob() {
        mode = "mode: replicated-job, restart_policy: {condition: none}";
        world.hosts.get(0).failingServices.add("app_migrate");
        deploy("", "v1", "good1");
        new Faults(world).endAll();
        password = "correct";
        deploy("", "v1", "good1");
        assertThat(web()).containsExactly("app:good1");
    }

    private String deploy(String flags, String schema, String web) {
        String file = """
                services:
                  migrate: {image: 'app:good', command: finite, configs: [schema], secrets: [password], deploy: {%s}}
                  web: {image: 'app:%s', depends_on: {%s}}
                configs: {schema: {content: %s}}
                secrets: {password: {content: %s}}
                """;
        String dependency = awaited ? "migrate: {condition: service_completed_successfully}" : "";
        Clients.Result result = world.run(
                Clients.ADMIN,
                "stack deploy --resolve-image never -c - " + flags + " app",
                file.formatted(mode, web, dependency, schema, password));
        world.time.advance(30);
        return result.output();
    }

    private String run(String line) {
        return run(line, "");
    }

    private String run(String line, String input) {
        Clients.Result result = world.run(Clients.ADMIN, line, input);
        assertThat(result.succeeded()).as(result.output()).isTrue();
        world.time.advance(30);
        return result.output();
    }

    private Service service(String name) {
        return world.view().services().named(name).orElseThrow();
    }

    private List<String> schemas() {
        return executions.completed.stream()
                .map(version -> version.replace("app:good ", ""))
                .toList();
    }

    private List<String> web() {
        return world.working("app_web").stream().map(Container::image).toList();
    }
}
