package org.skep.shell.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.ResolvedImage;
import org.skep.control.Stacks;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.LogMessage;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.volume.DataRow;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.commands.testing.FakeFeatures;

class StackCommandsTest {

    private static final InstantSource CLOCK = InstantSource.fixed(Fakes.NOW);

    @TempDir
    Path directory;

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    private void given(String file, String text) throws IOException {
        session.variable("SKEP_PWD", directory.toString());
        Files.writeString(directory.resolve(file), text);
    }

    private String printed(ShellCommand command, String... words) {
        return session.stdout() + CommandRunner.print(CommandRunner.run(command, session, words));
    }

    private StackDeploy deploy() {
        return new StackDeploy(control, List::of, new FakeFeatures(), List.of(), CLOCK);
    }

    private static StackChange change(Action action, String noun, String name) {
        return StackChange.newBuilder()
                .setAction(action)
                .setNoun(noun)
                .setName(name)
                .build();
    }

    private static StackChange image(String before, String after) {
        return change(Action.UPDATE, "service", "shop_web").toBuilder()
                .setBefore(image(before))
                .setAfter(image(after))
                .setRestarts(true)
                .build();
    }

    private static ServiceSpec image(String image) {
        ServiceSpec.Builder spec = Fakes.spec("shop_web", 1).toBuilder();
        spec.getAnnotationsBuilder().putLabels(Stacks.IMAGE_LABEL, image);
        spec.getTaskBuilder().getContainerBuilder().setImage(image);
        return spec.build();
    }

    @Test
    void printsTheDataRowsOnlyIfTheyAreNew() throws IOException {
        given("compose.yaml", "services: {db: {image: postgres}}");
        DataRow row = DataRow.newBuilder()
                .setService("shop_db")
                .setSource("shop_data")
                .build();
        Iterator<List<DataRow>> tables = List.<List<DataRow>>of(List.of(), List.of(row), List.of(row), List.of(row))
                .iterator();
        control.dataRows = request -> request.getStack().equals("shop") ? tables.next() : List.of();

        printed(deploy(), "-d", "--resolve-image", "never", "shop");
        assertThat(session.stderr()).contains("NODE FAILURE", "shop_data");

        printed(deploy(), "-d", "--resolve-image", "never", "shop");
        assertThat(session.stderr()).containsOnlyOnce("NODE FAILURE");
    }

    @Test
    void deploysProjectInWorkingDirectory() throws IOException {
        given("compose.yaml", """
                services: {web: {image: "nginx:${TAG}", configs: [conf], volumes: ["data:/data"]}}
                volumes: {data: , unused: }
                configs: {conf: {file: site.conf}, other: {external: true}}
                """);
        given("site.conf", "listen 80");
        session.variable("TAG", "1.27");
        control.stacks.changes.add(change(Action.CREATE, "network", "shop_default"));
        control.stacks.changes.add(change(Action.NONE, "config", "shop_conf"));
        control.stacks.changes.add(change(Action.CREATE, "service", "shop_web"));

        assertThat(printed(deploy(), "-d", "--resolve-image", "never", "--prune", "shop"))
                .isEqualTo("Creating network shop_default\nCreating service shop_web");

        assertThat(control.stacks.calls).containsExactly("deploy shop and prune by ada");
        assertThat(control.stacks
                        .deployed
                        .getServices(0)
                        .getTask()
                        .getContainer()
                        .getImage())
                .isEqualTo("nginx:1.27");
        assertThat(control.stacks.deployed.getConfigsList())
                .singleElement()
                .satisfies(config -> assertThat(config.getData().toStringUtf8()).isEqualTo("listen 80"));
        assertThat(control.stacks.deployed.getVolumesList())
                .extracting(volume -> volume.getAnnotations().getName())
                .containsExactly("shop_data");
    }

    @Test
    void deploysAFileFromStandardInput() {
        session.input(new ByteArrayInputStream("services: {web: {image: nginx}}".getBytes(StandardCharsets.UTF_8)));

        assertThat(printed(deploy(), "-d", "--resolve-image", "never", "-c", "-", "shop"))
                .isEqualTo("Stack shop has not changed");

        assertThat(control.stacks.deployed.getServicesCount()).isEqualTo(1);
    }

    @Test
    void pruneKeepsServicesOfInactiveProfiles() throws IOException {
        given("compose.yaml", "services: {web: {image: nginx}, debug.er: {image: nginx, profiles: [debug]}}");

        printed(deploy(), "-d", "--resolve-image", "never", "--prune", "shop");

        assertThat(control.stacks.deployed.getKeptServicesList()).containsExactly("shop_debug-er");
    }

    @Test
    void reportsAllErrorsAndDeploysNothing() throws IOException {
        given("compose.yaml", """
                services:
                  web:
                    imagee: nginx
                    port: 80
                """);

        assertThat(printed(deploy(), "shop"))
                .contains("Error: compose.yaml:3:5: services.web has no key 'imagee'; did you mean 'image'?")
                .contains("Error: compose.yaml:4:5: services.web has no key 'port'; did you mean 'ports'?");

        assertThat(control.stacks.calls).isEmpty();
    }

    @Test
    void warnsAboutUnsupportedKeys() throws IOException {
        given("compose.yaml", """
                services:
                  web: {image: nginx, cgroup_parent: x}
                  db: {build: .}
                """);

        printed(deploy(), "-d", "--resolve-image", "never", "shop");

        assertThat(session.stderr())
                .contains("services.db: without --build, the nodes need the image shop-db")
                .contains("services.web.cgroup_parent: this key has no effect");
    }

    @Test
    void completionDependencyRunsOnce() throws IOException {
        given("compose.yaml", """
                services:
                  web: {image: nginx, depends_on: {migrate: {condition: service_completed_successfully}}}
                  migrate: {image: tools}
                """);

        printed(deploy(), "-d", "--resolve-image", "never", "shop");

        assertThat(control.stacks.deployed.getServicesList())
                .extracting(spec -> spec.getTask().getRestart().getCondition())
                .containsExactly(RestartCondition.NONE, RestartCondition.ON_FAILURE);
    }

    @Test
    void diffShowsChanges() throws IOException {
        given("compose.yaml", "services: {web: {image: nginx}}");
        control.stacks.changes.add(image("nginx:1", "nginx:2"));
        control.stacks.changes.add(change(Action.REMOVE, "service", "shop_old"));

        String expected = """
                ~ service shop_web (its tasks are replaced)
                    image nginx:1 -> nginx:2
                - service shop_old""";
        assertThat(printed(deploy(), "--dry-run", "--resolve-image", "never", "shop"))
                .isEqualTo(expected);
        assertThat(printed(new StackDiff(control, List::of, List.of()), "--resolve-image", "never", "shop"))
                .isEqualTo(expected);
        assertThat(printed(
                        new StackDiff(control, List::of, List.of()),
                        "--format",
                        "table",
                        "--resolve-image",
                        "never",
                        "shop"))
                .containsPattern(
                        "shop_web +service +update +true +image nginx:1 -> nginx:2\nshop_old +service +remove +false");
        assertThat(control.stacks.calls).containsOnly("rehearse shop");
    }

    @Test
    void resolvesOnlyChangedImages() throws IOException {
        given("compose.yaml", "services: {web: {image: \"app:1\"}, worker: {image: \"app:1\"}}");
        control.services.add(
                Fakes.service("shop_web", 1).toBuilder().setSpec(image("app:1")).build());
        control.registries.images.put("app:1", new ResolvedImage("app:1@sha256:new", List.of()));

        printed(deploy(), "-d", "--resolve-image", "changed", "shop");

        assertThat(control.stacks.deployed.getServicesList())
                .extracting(spec -> spec.getTask().getContainer().getImage())
                .containsExactly("app:1", "app:1@sha256:new");
    }

    @Test
    void relativeNamesNeedADirectory() {
        assertThat(printed(deploy(), "-c", "compose.yaml", "shop")).contains("this session has no working directory");
    }

    @Test
    void namesAllMissingExternalObjects() throws IOException {
        given("compose.yaml", """
                services: {web: {image: nginx, networks: [proxy], secrets: [key, token]}}
                networks:
                  proxy: {external: true}
                secrets:
                  key: {external: true}
                  token: {external: true}
                  unused: {external: true}
                """);

        assertThat(printed(deploy(), "-d", "--resolve-image", "never", "shop"))
                .contains(
                        "compose.yaml:3:3: the external network proxy does not exist",
                        "compose.yaml:5:3: the external secret key does not exist",
                        "compose.yaml:6:3: the external secret token does not exist")
                .doesNotContain("unused");
        assertThat(control.stacks.calls).isEmpty();
    }

    @Test
    void configPrintsMergedFiles() throws IOException {
        given("a.yaml", "services: {web: {image: nginx, user: \"007\"}}");
        given("b.yaml", "services: {web: {environment: {A: $B}}}");
        session.variable("B", "b");

        assertThat(printed(new StackConfig(), "-c", "a.yaml", "-c", "b.yaml"))
                .contains("image=nginx")
                .contains("user=007")
                .contains("A=b");
        assertThat(printed(new StackConfig(), "--skip-interpolation", "-c", "a.yaml", "-c", "b.yaml"))
                .contains("A=$B");
    }

    private Service inStack(String name) {
        Service.Builder service = Fakes.service(name, 1).toBuilder();
        service.getSpecBuilder().getAnnotationsBuilder().putLabels(Stacks.LABEL, "shop");
        return service.build();
    }

    @Test
    void listsStacksServicesAndTasks() {
        Service web = inStack("web");
        control.services.add(web);
        control.services.add(inStack("db"));
        control.services.add(Fakes.service("alone", 1));
        control.nodes.add(Fakes.node());
        control.tasks.add(Fakes.task(web, 1, 1, TaskState.RUNNING));

        assertThat(printed(new StackLs(control))).isEqualTo("""
                NAME  SERVICES
                shop  2""");
        assertThat(printed(new StackServices(control), "shop"))
                .contains("web")
                .contains("1/1")
                .doesNotContain("alone");
        assertThat(printed(new StackPs(control, new MemoryBudget(), CLOCK), "shop"))
                .contains("web.1")
                .contains("Running");
        assertThat(printed(new StackPs(control, new MemoryBudget(), CLOCK), "shelf"))
                .contains("nothing found in stack: shelf");
        assertThat(printed(new StackServices(control), "shelf")).isEmpty();
        assertThat(session.stderr()).contains("Nothing found in stack: shelf");
    }

    @Test
    void listsHistory() {
        control.stacks.revisions.add(StackRevision.newBuilder()
                .setNumber(2)
                .setCreatedAt(Fakes.ago(120))
                .setBy(Requester.newBuilder().setUser("ann"))
                .addChanges(image("nginx:1", "nginx:2"))
                .addChanges(change(Action.UPDATE, "config", "shop_conf"))
                .setRelease(StackRelease.newBuilder()
                        .setCommit("0123456789abcdef")
                        .setResult(StackRelease.Result.FAILED)
                        .setReason("why")
                        .setFinishedAt(Fakes.ago(50)))
                .build());
        control.stacks.revisions.add(StackRevision.newBuilder()
                .setNumber(1)
                .setCreatedAt(Fakes.ago(240))
                .setBy(Requester.newBuilder().setUser("ann"))
                .build());

        assertThat(printed(new StackHistory(control, CLOCK), "shop")).isEqualTo("""
                REVISION  CREATED        BY   COMMIT   DURATION  RESULT       CHANGE
                2         2 minutes ago  ann  0123456  1m10s     Failed: why  shop_web: image nginx:1 -> nginx:2; shop_conf
                1         4 minutes ago  ann                                  created""");
    }

    @Test
    void rollsBackAndRemovesStack() {
        control.stacks.changes.add(change(Action.REMOVE, "service", "shop_web"));

        assertThat(printed(new StackRollback(control, CLOCK), "--dry-run", "shop"))
                .isEqualTo("- service shop_web");
        assertThat(printed(new StackRollback(control, CLOCK), "-d", "shop", "--to", "3"))
                .isEqualTo("Removing service shop_web");
        printed(new StackRm(control, CLOCK), "shop");

        assertThat(control.stacks.calls).containsExactly("rollback shop to 3", "remove shop");
        assertThatThrownBy(() -> CommandRunner.run(new StackRollback(control, CLOCK), session, "shop", "--to", "x"))
                .isNotInstanceOf(SkepException.class)
                .hasMessageContaining("'x' is not a revision");
    }

    /** The services run after the rollback, which must not count as the success of the deploy. */
    @Test
    void deployFailsIfLeaderHasRolledStackBack() throws IOException {
        given("compose.yaml", "{x-skep: {rollback-on-failure: true}, services: {web: {image: nginx}}}");
        control.stacks.changes.add(change(Action.UPDATE, "config", "shop_conf"));
        control.stacks.revisions.add(StackRevision.newBuilder()
                .setNumber(3)
                .setRollbackTo(1)
                .setRelease(StackRelease.newBuilder().setResult(StackRelease.Result.SUCCEEDED))
                .build());
        control.stacks.revisions.add(StackRevision.newBuilder()
                .setNumber(2)
                .setRelease(StackRelease.newBuilder()
                        .setResult(StackRelease.Result.ROLLED_BACK)
                        .setReason("web: errors")
                        .addFailedTaskIds("step1"))
                .build());
        control.logs.add(LogMessage.newBuilder()
                .setData(ByteString.copyFromUtf8("no such column"))
                .build());

        assertThatThrownBy(() -> printed(deploy(), "--resolve-image", "never", "shop"))
                .hasMessage("stack shop was rolled back: web: errors");
        assertThat(control.logSource).isEqualTo("step1");
        assertThat(session.stderr()).contains("| no such column");
        assertThat(control.stacks.deployed.getRollbackOnFailure()).isTrue();

        printed(deploy(), "-d", "--rollback-on-failure=false", "--resolve-image", "never", "shop");
        assertThat(control.stacks.deployed.getRollbackOnFailure()).isFalse();
    }
}
