package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.StepOverrides;

/** Tests {@code pre_start} on a service. */
class PreStartTest {

    private static InMemoryProject withKeys(String keys) {
        return InMemoryProject.compose("services: {web: {image: shop, " + keys + "}}\n");
    }

    private static List<PreStartStep> steps(Project project) {
        return project.services().get("web").spec().getTask().getPreStartList();
    }

    @Test
    void readsEveryKey() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  web:
                    image: shop
                    pre_start:
                      - command: ./migrate --to 'the end'
                      - command: [chown, app, /data]
                        image: busybox
                        user: root
                        working_dir: /data
                        environment: [B=2, A=1]
                        privileged: true
                        per_replica: false
                        x-skep: {timeout: 10m}
                """);
        PreStartStep.Builder migrate = PreStartStep.newBuilder();
        migrate.addAllCommand(List.of("./migrate", "--to", "the end"));
        PreStartStep.Builder chown = PreStartStep.newBuilder();
        chown.addAllCommand(List.of("chown", "app", "/data")).addAllEnv(List.of("A=1", "B=2"));
        chown.setImage("busybox").setUser("root").setDir("/data").setPrivileged(true);
        chown.getTimeoutBuilder().setSeconds(600);

        assertThat(files.problems()).isEmpty();
        assertThat(steps(files.project())).containsExactly(migrate.build(), chown.build());
    }

    @Test
    void stepInheritsFromItsServiceEvenWithItsOwnImage() {
        PreStartStep step = steps(withKeys(
                                "user: app, group_add: [adm], working_dir: /app, entrypoint: [init], pre_start: [{image: tools, command: a}]")
                        .project())
                .getFirst();

        assertThat(step.getUser()).isEqualTo("app");
        assertThat(step.getDir()).isEqualTo("/app");
        assertThat(step.getOverrides().getContainerFieldsList()).containsExactly("command", "groups");
        assertThat(step.getOverrides().getContainer().getCommandList()).containsExactly("init");
    }

    @Test
    void stepTakesTheKeysOfAContainer() {
        InMemoryProject files = withKeys(
                "read_only: true, environment: {A: service}, volumes: ['/srv:/srv:ro'], pre_start: [{command: a,"
                        + " read_only: false, env_file: step.env, mem_limit: 64m, volumes: ['/srv:/srv', '/sql:/sql:ro']}]");
        files.with("step.env", "A=file\nB=file\n");

        assertThat(files.problems()).isEmpty();
        PreStartStep step = steps(files.project()).getFirst();
        assertThat(step.getEnvList()).containsExactly("B=file");
        assertThat(step.getOverrides().getContainerFieldsList()).containsExactlyInAnyOrder("read_only", "mounts");
        StepOverrides task = step.getOverrides();
        assertThat(task.getContainer().getMountsList())
                .extracting(mount -> mount.getTarget() + " " + mount.getReadonly())
                .containsExactly("/srv false", "/sql true");
        assertThat(task.getResources().getLimits().getMemoryBytes()).isEqualTo(64 << 20);
    }

    @Test
    void laterFileAppendsSteps() {
        InMemoryProject files = withKeys("pre_start: [{command: migrate}]");
        files.with("dev.yaml", "services: {web: {pre_start: [{command: seed}]}}\n");

        assertThat(steps(files.project("compose.yaml", "dev.yaml")))
                .extracting(step -> step.getCommand(0))
                .containsExactly("migrate", "seed");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[{user: root}] | neither a command nor an image",
                "[{command: a, per_replica: true}] | runs once for the whole service",
                "[{command: a, usr: root}] | did you mean 'user'?",
                "[migrate] | expected a mapping",
                "[{command: a, ports: [80]}] | a step cannot have this key",
                "[{command: a, network_mode: host}] | a step cannot have other secrets",
                "{command: a} | expected a list"
            })
    void reportsInvalidSteps(String steps, String message) {
        InMemoryProject files = withKeys("pre_start: " + steps);

        List<Problem> problems = files.read(files.request()).problems();

        assertThat(problems).hasSize(1).allMatch(Problem::fatal);
        assertThat(problems.get(0).toString()).contains(message);
    }

    @Test
    void warnsThatJobHasNoSteps() {
        InMemoryProject files = withKeys("pre_start: [{command: a}], deploy: {mode: replicated-job}");

        assertThat(files.problems()).singleElement().asString().contains("no effect on a job");
        assertThat(steps(files.project())).isEmpty();
    }
}
