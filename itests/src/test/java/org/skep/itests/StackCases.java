package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lifecycle of a stack with the process runtime. */
abstract class StackCases extends SharedNodeCases {

    private static final String COMPOSE = """
            services:
              web:
                image: any
                command: sleep 1000
                network_mode: host
                configs: [site]
                deploy: {replicas: 2, update_config: {monitor: 100ms}, rollback_config: {monitor: 100ms}}
            configs:
              site: {file: ./site.conf}
            """;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path project;

    StackCases(SkepNode node) {
        super(node);
    }

    @BeforeEach
    void createSwarm() {
        node.init();
    }

    @AfterEach
    void leaveSwarm() {
        node.leave();
    }

    private void writeFile(String file, String text) throws IOException {
        Files.writeString(project.resolve(file), text);
    }

    private String deploy() {
        return node.skep(
                        "stack", "deploy", "-c", project.resolve("compose.yaml").toString(), "shop")
                .expectSuccess();
    }

    private String tasks() {
        return node.skep("stack", "ps", "-q", "--filter", "desired-state=running", "shop")
                .expectSuccess();
    }

    @Test
    void redeployAppliesOnlyFileChanges() throws IOException {
        writeFile("compose.yaml", COMPOSE);
        writeFile("site.conf", "one");

        assertThat(deploy()).isEqualTo("Creating config shop_site\nCreating service shop_web\n");
        String first = tasks();
        assertThat(first.lines()).hasSize(2);

        writeFile(
                "compose.yaml",
                node.skep(
                                "stack",
                                "config",
                                "-c",
                                project.resolve("compose.yaml").toString())
                        .expectSuccess());
        assertThat(deploy()).isEqualTo("Stack shop has not changed\n");
        assertThat(tasks()).isEqualTo(first);

        writeFile("site.conf", "two");
        assertThat(deploy()).isEqualTo("Updating config shop_site\nUpdating service shop_web\n");
        assertThat(tasks().lines())
                .hasSize(2)
                .doesNotContainAnyElementsOf(first.lines().toList());

        node.skep("stack", "rollback", "shop").expectSuccess();
        assertThat(node.skep("config", "inspect", "--pretty", "shop_site").expectSuccess())
                .contains("one");

        node.skep("stack", "rm", "shop").expectSuccess();
        assertThat(node.skep("stack", "ls", "-q").expectSuccess()).isEmpty();
        assertThat(deploy()).startsWith("Creating config shop_site");
    }

    @Test
    void leavesOutTheDefaultNetwork() throws IOException {
        writeFile("compose.yaml", """
                services:
                  web: {image: any, command: sleep 1000, deploy: {update_config: {monitor: 100ms}}}
                """);
        String file = project.resolve("compose.yaml").toString();
        await("the node has reported its runtime")
                .atMost(TIMEOUT)
                .until(() ->
                        node.skep("node", "inspect", "self").expectSuccess().contains("\"process\""));

        var deployed = node.skep("stack", "deploy", "-c", file, "shop").expect(0);

        assertThat(deployed.err()).contains("warning: network shop_default is left out");
        assertThat(tasks().lines()).hasSize(1);
        assertThat(node.skep("stack", "diff", "-c", file, "shop").expectSuccess())
                .contains("No change");
    }

    @Test
    void startsDependenciesFirst() throws IOException {
        Path ready = project.resolve("ready");
        writeFile("compose.yaml", """
                services:
                  web:
                    image: any
                    command: sleep 1000
                    network_mode: host
                    depends_on:
                      db: {condition: service_healthy}
                      migrate: {condition: service_completed_successfully}
                  migrate: {image: any, command: "true", network_mode: host}
                  db:
                    image: any
                    command: sleep 1000
                    network_mode: host
                    healthcheck: {test: test -e READY, interval: 100ms, start_period: 1h}
                """.replace("READY", ready.toString()));
        node.skep("stack", "deploy", "-d", "-c", project.resolve("compose.yaml").toString(), "shop")
                .expectSuccess();
        await("the reason is reported")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.skep("service", "ps", "--no-trunc", "shop_web")
                                .expectSuccess())
                        .contains("waits until shop_db is healthy"));

        Files.createFile(ready);

        assertThat(deploy()).isEqualTo("Stack shop has not changed\n");
        assertThat(node.skep("service", "ls", "--format", "{{.Name}} {{.Replicas}}")
                        .expectSuccess())
                .contains("shop_web 1/1", "shop_migrate 0/1");
    }

    private void writeMigration(String script) throws IOException {
        writeFile("compose.yaml", """
                services:
                  web:
                    image: any
                    command: sleep 1000
                    network_mode: host
                    pre_start: [{command: [sh, -c, "SCRIPT"]}]
                    deploy: {replicas: 2, update_config: {monitor: 100ms}}
                """.replace("SCRIPT", script));
    }

    @Test
    void failedMigrationLeavesOldTasksRunning() throws IOException {
        Path runs = project.resolve("runs");
        String file = project.resolve("compose.yaml").toString();
        writeMigration("echo first >> " + runs);
        deploy();
        String first = tasks();
        assertThat(first.lines()).hasSize(2);

        writeMigration("echo no such column; exit 3");
        var failed = node.skep("stack", "deploy", "-c", file, "shop").expect(1);
        assertThat(failed.err()).contains("pre-start step 1 failed", "| no such column");
        assertThat(tasks()).isEqualTo(first);
        assertThat(node.skep("service", "ps", "shop_web").expectSuccess()).contains("shop_web.pre-start-1");

        node.skep("stack", "rollback", "shop").expectSuccess();
        assertThat(tasks()).isEqualTo(first);
        assertThat(Files.readAllLines(runs)).containsExactly("first");
    }

    @Test
    void rolledBackReleasePrintsTheOutputOfTheFailedStep() throws IOException {
        String file = project.resolve("compose.yaml").toString();
        writeMigration("true");
        deploy();

        writeMigration("echo no such column; exit 3");
        var failed = node.skep("stack", "deploy", "--rollback-on-failure", "-c", file, "shop")
                .expect(1);

        assertThat(failed.err()).contains("stack shop was rolled back").containsOnlyOnce("| no such column");
    }

    private void writeSchemaChange(String migration, String jobScript) throws IOException {
        writeFile("compose.yaml", """
                services:
                  web:
                    image: any
                    command: sleep 1000
                    network_mode: host
                    pre_start: [{command: [sh, -c, "MIGRATION"], x-skep: {timeout: 1m}}]
                    deploy: {update_config: {monitor: 100ms, failure_action: rollback}}
                  report:
                    image: any
                    command: [sh, -c, "JOB"]
                    network_mode: host
                    depends_on: [web]
                    deploy: {mode: replicated-job}
                """.replace("MIGRATION", migration).replace("JOB", jobScript));
    }

    @Test
    void failedMigrationHoldsBackDependentJob() throws IOException {
        Path runs = project.resolve("runs");
        String file = project.resolve("compose.yaml").toString();
        writeSchemaChange("true", "echo v1 >> " + runs);
        deploy();

        writeSchemaChange("exit 3", "echo v2 >> " + runs);
        var failed = node.skep("stack", "deploy", "-c", file, "shop").expect(1);
        assertThat(failed.err()).contains("held back: shop_report");

        // These files match the stored services, as in a deploy without --build after the rollback.
        writeSchemaChange("true", "echo v2 >> " + runs);
        var repeated = node.skep("stack", "deploy", "-d", "-c", file, "shop").expect(1);
        assertThat(repeated.err()).contains("shop_report", "held back");
        assertThat(Files.readAllLines(runs)).containsExactly("v1");

        writeSchemaChange("exit 0", "echo v2 >> " + runs);
        deploy();
        assertThat(Files.readAllLines(runs)).containsExactly("v1", "v2");
    }

    @Test
    void invalidStackChangesNothing() {
        byte[] wrong = COMPOSE.replace("image: any", "image: any\n    port: 80").getBytes(StandardCharsets.UTF_8);

        assertThat(node.skepWithInput(wrong, "stack", "deploy", "-c", "-", "shop")
                        .expect(1)
                        .err())
                .contains("services.web has no key 'port'; did you mean 'ports'?");

        assertThat(node.skep("config", "ls", "-q").expectSuccess()).isEmpty();
    }
}
