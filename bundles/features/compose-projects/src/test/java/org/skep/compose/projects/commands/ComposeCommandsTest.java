package org.skep.compose.projects.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.swarm.ServiceOption;
import org.skep.builds.EngineImageBuilder;
import org.skep.command.support.stack.DependencyGraph;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.ServiceChanges.Follower;
import org.skep.control.Stacks;
import org.skep.control.status.ServiceState;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.LogContext;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Placement;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.shell.commands.testing.FakeContainers;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.testing.FakeImages;
import org.skep.template.task.TaskTemplates;

class ComposeCommandsTest {

    private static final InstantSource CLOCK = InstantSource.fixed(Fakes.NOW);

    @TempDir
    Path parent;

    private final FakeControl control = new FakeControl();
    private final FakeImages images = new FakeImages();
    private final FakeContainers containers = new FakeContainers();
    private final FakeSession session = new FakeSession();

    @BeforeEach
    void start() throws IOException {
        control.nodes.add(Fakes.node());
        allRun();
        session.variable(
                "SKEP_PWD", Files.createDirectory(parent.resolve("Shop")).toString());
    }

    private void given(String text) throws IOException {
        Files.writeString(parent.resolve("Shop/compose.yaml"), text);
    }

    private String printed(ShellCommand command, String... words) {
        String result = CommandRunner.print(CommandRunner.run(command, session, words));
        return session.stdout() + result;
    }

    private FakeFeatures builds() {
        return new FakeFeatures(new EngineImageBuilder(control, List.of(images), List.of(), List.of()));
    }

    private ComposeUp up() {
        return new ComposeUp(control, List::of, List.of(images), builds(), List.of(containers), CLOCK);
    }

    private ServiceSpec deployed(int index) {
        return control.stacks.deployed.getServices(index);
    }

    private Service inProject(String name, long replicas) {
        Service.Builder service = Fakes.service(name, replicas).toBuilder();
        service.getSpecBuilder().getAnnotationsBuilder().setName("shop_" + name).putLabels(Stacks.LABEL, "shop");
        TaskSpec.Builder task = service.getSpecBuilder().getTaskBuilder();
        task.getPlacementBuilder().addConstraints("node.id==" + Fakes.NODE);
        task.getContainerBuilder()
                .putLabels(ContainerLabels.PROJECT, "shop")
                .putLabels("com.docker.compose.service", name);
        control.services.add(service.build());
        return service.build();
    }

    private Task task(Service service, int generation, TaskState state) {
        Task task = Fakes.task(service, 1, generation, state);
        control.tasks.add(task);
        return task;
    }

    private ServiceSpec spec(String name) {
        return control.services().get("shop_" + name).getSpec();
    }

    /** Makes every service report that it is running. */
    private void allRun() {
        control.changes = id -> new Follower() {
            @Override
            public ServiceState next(Duration timeout) {
                Service service = control.services().get(id);
                Task[] tasks = LongStream.rangeClosed(
                                1, service.getSpec().getReplicated().getReplicas())
                        .mapToObj(slot -> Fakes.task(service, slot, 1, TaskState.RUNNING).toBuilder()
                                .setSpecVersion(service.getSpecVersion())
                                .build())
                        .toArray(Task[]::new);
                return Fakes.serviceStatus(Fakes.NOW, service, tasks);
            }

            @Override
            public void close() {}
        };
    }

    @Test
    void printsTheDataRowsOnlyIfTheyAreNew() throws IOException {
        given("services: {db: {image: postgres}}");
        DataRow row = DataRow.newBuilder()
                .setService("shop_db")
                .setSource("shop_data")
                .build();
        Iterator<List<DataRow>> tables = List.<List<DataRow>>of(List.of(), List.of(row), List.of(row), List.of(row))
                .iterator();
        control.dataRows = request -> request.getStack().equals("shop") ? tables.next() : List.of();

        printed(up(), "-d");
        assertThat(session.stderr()).contains("NODE FAILURE", "shop_data");

        printed(up(), "-d");
        assertThat(session.stderr()).containsOnlyOnce("NODE FAILURE");
    }

    @Test
    void upAppliesComposeDefaultsOnThisNode() throws IOException {
        given("""
                services:
                  web: {image: "web:v1", ports: ["8080:80"], container_name: front, deploy: {mode: global}}
                  db: {image: postgres, restart: always}
                """);

        control.stacks.changes.add(StackChange.newBuilder()
                .setAction(Action.CREATE)
                .setNoun("network")
                .setName("shop_default")
                .build());

        assertThat(printed(up(), "-d")).isEmpty();

        assertThat(session.stderr()).contains("Creating network shop_default\n");
        assertThat(control.stacks.calls).containsExactly("deploy shop by ada");
        ServiceSpec web = deployed(0);
        assertThat(web.getReplicated().getReplicas()).isEqualTo(1);
        assertThat(web.getTask().getPlacement().getConstraintsList()).containsExactly("node.id==" + Fakes.NODE);
        assertThat(web.getTask().getRestart().getCondition()).isEqualTo(RestartCondition.NONE);
        assertThat(web.getEndpoint().getPorts(0).getPublishMode()).isEqualTo(PublishMode.HOST);
        assertThat(web.getTask().getNetworks(0).getAliasesList()).contains("web", "front");
        assertThat(deployed(1).getTask().getRestart().getCondition()).isEqualTo(RestartCondition.ANY);
        assertThat(control.stacks.deployed.getNetworksList())
                .singleElement()
                .satisfies(network ->
                        assertThat(network.getDriverConfig().getName()).isEqualTo("bridge"));
    }

    @Test
    void upIncludesDependenciesOfNamedServices() throws IOException {
        given("""
                services:
                  web: {image: web, depends_on: [db]}
                  db: {image: postgres}
                  tool: {image: tool, profiles: [debug]}
                  other: {image: other}
                """);

        printed(up(), "-d", "--scale", "web=3", "web", "tool");

        assertThat(control.stacks.deployed.getServicesList())
                .extracting(service -> service.getAnnotations().getName())
                .containsExactlyInAnyOrder("shop_web", "shop_db", "shop_tool");
        assertThat(deployed(0).getReplicated().getReplicas()).isEqualTo(3);

        printed(up(), "-d", "--no-deps", "web");

        assertThat(control.stacks.deployed.getServicesList())
                .singleElement()
                .satisfies(web -> assertThat(web.getDependsOnList()).isEmpty());
    }

    @Test
    void valuesReachTheContainerUnchanged() throws IOException {
        given("services: {web: {image: web, environment: ['SUBJECT=Hello {{ .Name }}', 'TZ=$TZ${SKEP_TZ:-}']}}");
        Files.writeString(parent.resolve("Shop/.env"), "TZ=Europe/Berlin\n");
        session.variable("SKEP_TZ", "Etc/UTC");

        printed(up(), "-d");

        ContainerSpec expanded = TaskTemplates.check(
                deployed(0).getAnnotations(), deployed(0).getTask().getContainer());
        assertThat(expanded.getEnvList()).containsExactly("SUBJECT=Hello {{ .Name }}", "TZ=Europe/Berlin");
    }

    @Test
    void findsServiceWithShortenedNameByKey() throws IOException {
        String key = "k".repeat(70);
        given("services: {" + key + ": {image: web}}");
        printed(up(), "-d");
        Service service =
                Service.newBuilder().setId("long").setSpec(deployed(0)).build();
        control.services.add(service);

        ProjectServices known = new ProjectServices(control, "shop");

        assertThat(known.find(List.of(key))).containsExactly(service);
        assertThat(known.name(service)).isEqualTo(key);
    }

    @Test
    void listsServicesWhenNameIsUnknown() throws IOException {
        given("services: {web: {image: web}}");

        assertThatThrownBy(() -> printed(up(), "-d", "wbe"))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("the Compose files have no service wbe");
        assertThat(control.stacks.calls).isEmpty();
    }

    @Test
    void imagesAreBuiltOrPulledWhenTheyAreMissing() throws IOException {
        given("""
                services:
                  web: {build: {context: app, args: {A: "1"}}}
                  db: {image: postgres}
                  cache: {image: redis}
                """);
        images.localImages.put("redis", "sha256:old");

        printed(up(), "-d");

        assertThat(images.pulled).containsExactly("postgres");
        assertThat(images.built).singleElement().satisfies(build -> {
            assertThat(build.tags()).containsExactly("shop-web");
            assertThat(build.context()).isEqualTo(parent.resolve("Shop/app").toString());
            assertThat(build.args()).containsEntry("A", "1");
        });
        assertThat(deployed(0).getTask().getContainer().getLabelsMap())
                .containsEntry("com.docker.compose.image", "sha256:built1");

        printed(up(), "-d", "--build");

        assertThat(deployed(0).getTask().getContainer().getLabelsMap())
                .containsEntry("com.docker.compose.image", "sha256:built2");
        assertThat(images.pulled).hasSize(1);
    }

    @Test
    void buildsImageIfPullFails() throws IOException {
        given("""
                services:
                  worker: {image: app, pull_policy: always}
                  web: {image: app, build: .}
                  site: {image: site, build: .}
                  own: {build: .}
                """);
        images.unknown.add("app");

        printed(up(), "-d");

        assertThat(images.pulled).containsExactly("site");
        assertThat(images.built).extracting(build -> build.tags()).containsExactly(List.of("app", "shop-own"));
        assertThat(session.stderr()).contains("The image of worker has to be built: no registry has app");
    }

    @Test
    void buildsTheImagesThatASelectedServiceStartsFrom() throws IOException {
        given("""
                services:
                  web: {build: {additional_contexts: {base: "service:base"}}}
                  base: {build: base}
                  other: {build: base}
                """);

        printed(up(), "-d", "web");

        assertThat(images.built)
                .extracting(build -> build.tags())
                .containsExactly(List.of("shop-base"), List.of("shop-web"));
    }

    @Test
    void pullFailsForBuildableImageUnlessItIsIgnored() throws IOException {
        given("services: {web: {image: app, build: .}, db: {image: db}}");
        images.unknown.add("app");

        assertThat(printed(new ComposePull(control, List.of(images), builds()))).contains("no registry has app");
        assertThat(images.pulled).containsExactly("db");

        assertThat(printed(new ComposePull(control, List.of(images), builds()), "--ignore-buildable"))
                .isEmpty();
        assertThat(images.pulled).containsExactly("db", "db");
    }

    @Test
    void noBuildSkipsBuilds() throws IOException {
        given("services: {web: {image: app, build: .}}");

        printed(up(), "-d", "--no-build", "--quiet-pull");
        assertThat(images.pulled).containsExactly("app");

        given("services: {web: {build: .}}");
        assertThatThrownBy(() -> printed(up(), "-d", "--no-build")).hasMessageContaining("is not on this node");
        assertThat(images.built).isEmpty();
    }

    @Test
    void pullContinuesAfterFailure() throws IOException {
        given("services: {web: {image: web, depends_on: [db]}, db: {image: db}}");
        images.unknown.add("web");
        assertThat(printed(
                        new ComposePull(control, List.of(images), builds()),
                        "-q",
                        "--ignore-pull-failures",
                        "--include-deps",
                        "web"))
                .isEmpty();

        assertThat(images.pulled).containsExactly("db");
        assertThat(session.stderr()).contains("warning: no registry has web");
        assertThat(printed(new ComposePull(control, List.of(images), builds()))).contains("no registry has web");
    }

    @Test
    void upIgnoresPlacementAndReservations() throws IOException {
        given("""
                services:
                  web:
                    image: web
                    platform: linux/amd64
                    deploy:
                      placement: {constraints: [node.labels.x == y], max_replicas_per_node: 1}
                      resources: {reservations: {cpus: "64"}, limits: {memory: 1g}}
                """);

        printed(up(), "-d");

        TaskSpec task = deployed(0).getTask();
        assertThat(task.getPlacement())
                .isEqualTo(Placement.newBuilder()
                        .addConstraints("node.id==" + Fakes.NODE)
                        .addPlatforms(task.getPlacement().getPlatforms(0))
                        .build());
        assertThat(task.getResources().hasReservations()).isFalse();
        assertThat(task.getResources().getLimits().getMemoryBytes()).isEqualTo(1 << 30);
        assertThat(task.getContainer().getLabelsMap()).containsKey(ContainerLabels.PROJECT);
    }

    @Test
    void namingServiceActivatesOnlyRequiredProfiles() throws IOException {
        given("""
                services:
                  web:
                    image: web
                    depends_on: {pg: {condition: service_started, required: false}, my: {condition: service_started, required: false}}
                  pg: {image: pg, profiles: [pg]}
                  my: {image: my, profiles: [my]}
                """);

        printed(up(), "-d", "--profile", "pg", "web");

        assertThat(control.stacks.deployed.getServicesList())
                .extracting(service -> service.getAnnotations().getName())
                .containsExactly("shop_web", "shop_pg");
    }

    @Test
    void pullsWithSwarmCredentials() throws IOException {
        given("services: {web: {image: r.example.com/app}}");
        control.registries().login("r.example.com", "ann");

        printed(up(), "-d");

        assertThat(images.pulled).containsExactly("r.example.com/app as ann");
    }

    @Test
    void failsIfExternalVolumeIsMissing() throws IOException {
        given("""
                services: {db: {image: db, volumes: ["data:/data"]}}
                volumes: {data: {external: true, name: shop_dta}, unused: {external: true}}
                """);

        assertThatThrownBy(() -> printed(up(), "-d")).hasMessageContaining("external volume shop_dta does not exist");
        assertThat(images.pulled).isEmpty();

        control.leader()
                .call(leader -> leader.createVolume(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("shop_dta"))
                        .build()));
        printed(up(), "-d");
        assertThat(control.stacks.calls).hasSize(1);
    }

    private List<String> sources(int service) {
        return deployed(service).getTask().getContainer().getMountsList().stream()
                .map(Mount::getSource)
                .toList();
    }

    /** Stores a service with the specification of the last deploy. */
    private void keepDeployed(String name, int index) {
        control.services.add(Fakes.service(name, 1).toBuilder()
                .setSpec(deployed(index).toBuilder()
                        .mergeAnnotations(Annotations.newBuilder()
                                .putLabels(Stacks.LABEL, "shop")
                                .build()))
                .build());
    }

    private void givenProjectWithAnonymousVolumes(String... existingVolumes) throws IOException {
        given("""
                services:
                  db: {image: db, volumes: ["/cache", "data:/data/"]}
                volumes: {data: }
                """);
        images.volumes.addAll(List.of("/var/lib/db", "/data"));
        for (String name : existingVolumes) {
            control.leader()
                    .call(leader -> leader.createVolume(VolumeSpec.newBuilder()
                            .setAnnotations(
                                    Annotations.newBuilder().setName(name).putLabels(Stacks.LABEL, "shop"))
                            .build()));
        }
    }

    @Test
    void anonymousVolumesGetNoName() throws IOException {
        givenProjectWithAnonymousVolumes();

        printed(up(), "-d");

        assertThat(sources(0)).containsExactly("", "shop_data");
        assertThat(control.stacks.deployed.getVolumesCount()).isOne();
    }

    @Test
    void keepsTheVolumesThatThePreviousReleaseHasNamed() throws IOException {
        givenProjectWithAnonymousVolumes("shop_db_cache", "shop_db_var_lib_db");

        printed(up(), "-d");
        assertThat(sources(0)).containsExactly("shop_db_cache", "shop_data", "shop_db_var_lib_db");

        keepDeployed("db", 0);
        printed(up(), "-d");
        assertThat(sources(0)).containsExactly("shop_db_cache", "shop_data", "shop_db_var_lib_db");
        assertThatThrownBy(() -> printed(up(), "-d", "--scale", "db=2"))
                .hasMessageContaining("would share volume shop_db_cache");

        printed(up(), "-d", "-V");
        assertThat(sources(0)).containsExactly("", "shop_data");
    }

    @Test
    void aServiceWithNewerDataIgnoresTheVolumesThatThePreviousReleaseHasNamed() throws IOException {
        givenProjectWithAnonymousVolumes("shop_db_cache");
        inProject("db", 2);

        printed(up(), "-d");

        assertThat(sources(0)).containsExactly("", "shop_data");
    }

    @Test
    void renewsTheAnonymousVolumesOfTheNamedServicesOnce() throws IOException {
        given("services: {db: {image: db}, web: {image: web, depends_on: [db]}}");
        Supplier<List<String>> generations = () -> control.stacks.deployed.getServicesList().stream()
                .map(service ->
                        service.getTask().getContainer().getLabelsOrDefault(ContainerLabels.VOLUME_GENERATION, ""))
                .toList();

        printed(up(), "-d", "-V", "web");
        assertThat(generations.get()).containsExactly("", "1");

        keepDeployed("web", 1);
        printed(up(), "-d");
        assertThat(generations.get()).containsExactly("", "1");

        printed(up(), "-d", "--renew-anon-volumes");
        assertThat(generations.get()).containsExactly("1", "2");
    }

    @Test
    void buildsAndPullsOnRequest() throws IOException {
        given("services: {web: {build: .}, db: {image: postgres}}");

        printed(new ComposeBuild(control, List.of(images), builds()), "--no-cache", "--build-arg", "B=2");
        printed(new ComposePull(control, List.of(images), builds()));

        assertThat(images.built).singleElement().satisfies(build -> {
            assertThat(build.fresh()).isTrue();
            assertThat(build.args()).containsEntry("B", "2");
        });
        assertThat(images.pulled).containsExactly("postgres");
    }

    @Test
    void upRestartsExitedServices() throws IOException {
        given("services: {web: {image: web}, db: {image: db}}");
        allRun();
        Service web = inProject("web", 1);
        Service db = inProject("db", 1);
        task(web, 1, TaskState.FAILED);
        task(db, 1, TaskState.RUNNING);
        for (Service service : List.of(web, db)) {
            control.stacks.changes.add(StackChange.newBuilder()
                    .setAction(Action.NONE)
                    .setNoun("service")
                    .setId(service.getId())
                    .build());
        }

        printed(up(), "-d");

        assertThat(spec("web").getTask().getForceUpdate()).isEqualTo(1);
        assertThat(spec("db").getTask().getForceUpdate()).isZero();
    }

    @Test
    void upReturnsExitCodeOfSelectedService() throws IOException {
        given("services: {tests: {image: tests}, db: {image: db}}");
        Service tests = inProject("tests", 1);
        Service db = inProject("db", 1);
        Task.Builder failed = task(tests, 1, TaskState.FAILED).toBuilder();
        failed.getStatusBuilder()
                .setTimestamp(Fakes.ago(0))
                .getContainerBuilder()
                .setExitCode(3);
        control.tasks.set(0, failed.build());
        for (Service service : List.of(tests, db)) {
            control.stacks.changes.add(StackChange.newBuilder()
                    .setAction(Action.NONE)
                    .setNoun("service")
                    .setId(service.getId())
                    .build());
        }
        allRun();

        assertThat(printed(up(), "--exit-code-from", "tests")).isEqualTo("exit 3");

        assertThat(session.stderr()).contains("tests-1 exited with code 3").contains("Stopping shop");
        assertThat(spec("db").getReplicated().getReplicas()).isZero();
    }

    /** A service of the project that "up" has just created, with one task. */
    private Task created(String name, TaskState state, String error) {
        Service service = inProject(name, 1);
        Task.Builder task = Fakes.task(service, 1, 1, state).toBuilder();
        task.getStatusBuilder().setErr(error).getContainerBuilder().setContainerId("c1");
        control.tasks.add(task.build());
        control.stacks.changes.add(StackChange.newBuilder()
                .setAction(Action.NONE)
                .setNoun("service")
                .setId(service.getId())
                .build());
        control.following(() -> {}, List.of(Fakes.serviceStatus(Fakes.NOW, service, task.build())));
        return task.build();
    }

    @Test
    void aContainerThatCannotStartIsAFailure() throws IOException {
        given("services: {tests: {image: tests}}");
        created("tests", TaskState.FAILED, "no such file or directory");

        assertThat(printed(up(), "--exit-code-from", "tests"))
                .startsWith("exit 1: ")
                .contains("no such file or directory");
        assertThat(printed(new ComposePs(control, List.of(containers), CLOCK), "-a"))
                .contains("Failed: no such file or directory")
                .doesNotContain("Exited (0)");
    }

    @Test
    void waitFailsOnAContainerThatHasBecomeUnhealthy() throws IOException {
        given("services: {web: {image: web}}");
        created("web", TaskState.RUNNING, "");
        assertThat(printed(up(), "--wait")).isEmpty();

        containers.unhealthy.add("c1");

        assertThat(printed(up(), "-d")).isEmpty();
        assertThatThrownBy(() -> printed(up(), "--wait")).hasMessageEndingWith("unhealthy: shop-web-1");
    }

    @Test
    void startRestoresReplicasWithoutHistory() throws IOException {
        given("services: {web: {image: web}}");
        Service.Builder stopped = inProject("web", 0).toBuilder().setReplicasBeforeStop(3);
        stopped.getSpecBuilder().getReplicatedBuilder().setResting(true);
        control.services.set(0, stopped.build());

        printed(new ComposeStart(control, CLOCK));

        assertThat(spec("web").getReplicated().getReplicas()).isEqualTo(3);
    }

    @Test
    void stopAndStartPreserveReplicas() throws IOException {
        given("services: {web: {image: web}, db: {image: db}}");
        allRun();
        control.revisions.add(
                Revision.newBuilder().setSpec(inProject("web", 2).getSpec()).build());
        inProject("db", 1);

        printed(new ComposeStop(control, List.of(containers), CLOCK), "web");

        assertThat(spec("web").getReplicated().getReplicas()).isZero();
        assertThat(spec("web").getReplicated().getResting()).isTrue();
        assertThat(spec("db").getReplicated().getReplicas()).isEqualTo(1);

        printed(new ComposeStart(control, CLOCK), "web");

        assertThat(spec("web").getReplicated().getReplicas()).isEqualTo(2);
    }

    private void stoppedWithDependencies(String name, String... dependencies) {
        Service.Builder stopped = inProject(name, 0).toBuilder().setReplicasBeforeStop(1);
        stopped.getSpecBuilder().getReplicatedBuilder().setResting(true);
        for (String dependency : dependencies) {
            stopped.getSpecBuilder().addDependsOnBuilder().setService("shop_" + dependency);
        }
        control.services.set(control.services.size() - 1, stopped.build());
    }

    /** A dependency without replicas delays nothing, so the order of the updates matters. */
    @ParameterizedTest
    @CsvSource({"app, db migrate app", "'', db migrate app other", "tool, helper tool"})
    void startSelectsTheServicesOfUpAndStartsDependenciesFirst(String named, String expected) throws IOException {
        given("""
                services:
                  app: {image: a, depends_on: {migrate: {condition: service_started}, seed: {condition: service_started, required: false}}}
                  migrate: {image: a, depends_on: [db]}
                  db: {image: a}
                  other: {image: a, depends_on: [app]}
                  seed: {image: a, profiles: [seed]}
                  tool: {image: a, profiles: [tools], depends_on: [helper]}
                  helper: {image: a, profiles: [tools]}
                """);
        stoppedWithDependencies("app", "migrate", "seed", "orphan", "removed");
        stoppedWithDependencies("migrate", "db");
        stoppedWithDependencies("other", "app");
        stoppedWithDependencies("tool", "helper");
        List.of("db", "seed", "orphan", "helper").forEach(this::stoppedWithDependencies);
        Set<String> started = new LinkedHashSet<>();
        control.afterServiceUpdate = () -> control.services.stream()
                .filter(service -> service.getSpec().getReplicated().getReplicas() > 0)
                .forEach(service ->
                        started.add(service.getSpec().getAnnotations().getName().replace("shop_", "")));

        printed(new ComposeStart(control, CLOCK), named.isEmpty() ? new String[0] : new String[] {named});

        assertThat(String.join(" ", started)).isEqualTo(expected);
    }

    @Test
    void stopDoesNotWaitForANodeThatIsDown() {
        Node.Builder down = Fakes.node("n2", "host2", false).toBuilder();
        down.getStatusBuilder().setState(NodeStatus.State.DOWN);
        control.nodes.add(down.build());
        Task task = task(inProject("web", 1), 1, TaskState.RUNNING);
        control.tasks.set(0, task.toBuilder().setNodeId("n2").build());

        printed(new ComposeStop(control, List.of(containers), CLOCK), "--project-name", "shop");

        assertThat(spec("web").getReplicated().getReplicas()).isZero();
        assertThat(session.stderr()).contains("shop_web may still run on nodes that are down: host2");
    }

    @Test
    void startFailsIfTheProjectDoesNotExist() {
        assertThatThrownBy(() -> printed(new ComposeStart(control, CLOCK), "--project-name", "shop"))
                .hasMessage("project shop has no services to start");
    }

    @Test
    void skipsOneOffCommands() {
        allRun();
        Service.Builder once = inProject("web_run", 1).toBuilder();
        once.getSpecBuilder().getAnnotationsBuilder().putLabels(Stacks.ONE_OFF_LABEL, "True");
        control.services.set(0, once.build());
        task(once.build(), 1, TaskState.COMPLETE);
        String[] shop = {"--project-name", "shop"};

        printed(new ComposeStart(control, CLOCK), shop);
        printed(new ComposeRestart(control, List.of(containers), CLOCK), shop);
        printed(new ComposeStop(control, List.of(containers), CLOCK), shop);

        assertThat(control.services).containsExactly(once.build());

        printed(new ComposeStart(control, CLOCK), "--project-name", "shop", "web_run");

        assertThat(spec("web_run").getTask().getForceUpdate()).isEqualTo(1);
    }

    @Test
    void rmRemovesStoppedServicesAfterConfirmation() {
        Service web = inProject("web", 0);
        task(inProject("db", 1), 1, TaskState.RUNNING);

        printed(new ComposeRm(control, CLOCK), "--project-name", "shop");
        assertThat(control.services).hasSize(2);

        session.typing("y");
        printed(new ComposeRm(control, CLOCK), "--project-name", "shop");
        assertThat(control.services).hasSize(1).doesNotContain(web);
    }

    @Test
    void execRunsCommandInContainer() {
        inProject("db", 1);
        control.taskAccess.status = 3;

        assertThat(printed(new ComposeExec(control), "--project-name", "shop", "-u", "root", "db", "ls", "-l"))
                .isEqualTo("exit 3");

        assertThat(control.taskAccess.started).singleElement().satisfies(start -> {
            assertThat(start.getTaskId()).isEqualTo("shop_db.1");
            assertThat(start.getCommandList()).containsExactly("ls", "-l");
            assertThat(start.getTerminal()).isFalse();
        });
    }

    @Test
    void psListsContainers() {
        Service web = inProject("web", 1);
        task(web, 1, TaskState.FAILED);
        task(web, 2, TaskState.RUNNING);
        task(inProject("db", 1), 1, TaskState.COMPLETE);

        assertThat(printed(new ComposePs(control, List.of(containers), CLOCK), "--project-name", "shop"))
                .isEqualTo("""
                        NAME        IMAGE     COMMAND  SERVICE  CREATED        STATUS             PORTS
                        shop-web-1  alpine:3           web      3 minutes ago  Up About a minute""");
        assertThat(printed(new ComposePs(control, List.of(containers), CLOCK), "--project-name", "shop", "-a"))
                .contains("shop-db-1")
                .contains("Exited (0)");
        assertThat(printed(
                        new ComposePs(control, List.of(containers), CLOCK),
                        "--project-name",
                        "shop",
                        "--services",
                        "--status",
                        "exited"))
                .isEqualTo("db");
        assertThat(printed(
                        new ComposePs(control, List.of(containers), CLOCK),
                        "--project-name",
                        "shop",
                        "--services",
                        "--filter",
                        "status=running"))
                .isEqualTo("web");
    }

    @Test
    void aTaskThatWasStoppedBeforeItHadAContainerHasNoExitCode() {
        task(inProject("web", 1), 1, TaskState.SHUTDOWN);

        assertThat(printed(new ComposePs(control, List.of(containers), CLOCK), "--project-name", "shop", "-a"))
                .contains("Shutdown")
                .doesNotContain("Exited");
    }

    @Test
    void psShowsHealth() {
        Service db = inProject("db", 1);
        inContainer(db, "c1");
        ComposePs ps = new ComposePs(control, List.of(containers), CLOCK);
        assertThat(printed(ps, "--project-name", "shop")).doesNotContain("health");

        containers.checked.add("c1");
        assertThat(printed(ps, "--project-name", "shop")).contains("Up 2 minutes (healthy)");
        containers.unhealthy.add("c1");
        assertThat(printed(ps, "--project-name", "shop")).contains("Up 2 minutes (unhealthy)");
        containers.unhealthy.clear();
        containers.checked.clear();

        Task.Builder starting = control.tasks.get(0).toBuilder();
        starting.getStatusBuilder().setState(TaskState.STARTING);
        starting.getSpecBuilder().getContainerBuilder().getHealthcheckBuilder().addTest("CMD-SHELL");
        control.tasks.set(0, starting.build());
        assertThat(printed(ps, "--project-name", "shop")).contains("Up 2 minutes (health: starting)");
    }

    @Test
    void logsShowsSelectedServices() {
        Task web = task(inProject("web", 1), 1, TaskState.RUNNING);
        Task db = task(inProject("db", 1), 2, TaskState.RUNNING);
        for (Task task : List.of(web, db)) {
            control.logs.add(LogMessage.newBuilder()
                    .setContext(LogContext.newBuilder()
                            .setServiceId(task.getServiceId())
                            .setTaskId(task.getId()))
                    .setData(ByteString.copyFromUtf8("hello\n"))
                    .build());
        }

        assertThat(printed(new ComposeLogs(control, CLOCK), "--project-name", "shop", "-f", "web"))
                .isEqualTo("web-1  | hello\n");
        assertThat(control.logSource).isEqualTo("stack/shop");
        assertThat(control.logQuery.follow()).isTrue();
    }

    @Test
    void downRemovesVolumesOnlyWithFlag() {
        control.leader()
                .call(leader -> leader.createVolume(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder()
                                .setName("shop_data")
                                .putLabels(Stacks.LABEL, "shop")
                                .putLabels(ContainerLabels.PROJECT, "shop"))
                        .build()));
        control.stacks.changes.add(StackChange.newBuilder()
                .setAction(Action.REMOVE)
                .setNoun("network")
                .setName("shop_default")
                .build());

        assertThat(printed(new ComposeDown(control, List.of(containers), CLOCK), "--project-name", "shop"))
                .isEqualTo("Removing network shop_default\n");
        assertThat(control.stacks.calls).containsExactly("remove shop");
        assertThat(control.volumes).hasSize(1);

        printed(new ComposeDown(control, List.of(containers), CLOCK), "--project-name", "shop", "-v");

        assertThat(control.volumes).isEmpty();
    }

    @Test
    void downKeepsTheDataOfAStackWithTheSameName() {
        control.volumes.add(Volume.newBuilder()
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(
                                Annotations.newBuilder().setName("shop_data").putLabels(Stacks.LABEL, "shop")))
                .addLocations(VolumeLocation.newBuilder().setNodeId("other").setHostname("node2"))
                .build());

        assertThatThrownBy(() -> printed(new ComposeDown(control, List.of(), CLOCK), "--project-name", "shop", "-v"))
                .hasMessageContaining("volume shop_data has data on node node2");
        assertThat(control.stacks.calls).isEmpty();
        assertThat(control.volumes).hasSize(1);
    }

    @Test
    void configPrintsMergedFiles() throws IOException {
        given("services: {web: {image: web}, db: {image: db}}");

        assertThat(printed(new ComposeConfig())).contains("image=web");
        assertThat(printed(new ComposeConfig(), "--services")).isEqualTo("web\ndb");
        assertThat(printed(new ComposeConfig(), "-q")).isEmpty();
    }

    /** Returns a task of the service that runs in the given container. */
    private Task inContainer(Service service, String container) {
        Task.Builder task = task(service, 1, TaskState.RUNNING).toBuilder().setNodeId(Fakes.NODE);
        task.getStatusBuilder().getContainerBuilder().setContainerId(container);
        task.getStatusBuilder()
                .getPortStatusBuilder()
                .addPortsBuilder()
                .setTargetPort(80)
                .setPublishedPort(8080);
        control.tasks.set(control.tasks.size() - 1, task.build());
        return task.build();
    }

    @Test
    void usesLocalEngineForContainerOperations() {
        inContainer(inProject("web", 1), "c1");
        String[] shop = {"--project-name", "shop"};

        printed(new ComposePause(control, List.of(containers)), shop);
        assertThat(printed(new ComposePs(control, List.of(containers), CLOCK), shop))
                .contains("(Paused)");
        printed(new ComposeUnpause(control, List.of(containers)), shop);
        printed(new ComposeKill(control, List.of(containers), CLOCK), "--project-name", "shop", "-s", "HUP");
        assertThat(printed(new ComposeTop(control, List.of(containers)), shop)).contains("web      1  42   sleep");

        assertThat(containers.calls).containsExactly("pause c1", "unpause c1", "HUP c1", "top c1");
        assertThat(spec("web").getReplicated().getReplicas()).isEqualTo(1);
    }

    @Test
    void copiesFromAndToContainers() {
        inContainer(inProject("web", 1), "c1");
        session.variable("SKEP_PWD", "/home/ann");

        printed(new ComposeCp(control, List.of(containers)), "--project-name", "shop", "web:/etc/x", "x");
        printed(new ComposeCp(control, List.of(containers)), "--project-name", "shop", "./y", "web:/tmp/");

        assertThat(containers.calls).containsExactly("c1:/etc/x to /home/ann/x", "/home/ann/y to c1:/tmp/");
        session.as(Role.OPERATOR);
        assertThatThrownBy(() -> printed(
                        new ComposeCp(control, List.of(containers)), "--project-name", "shop", "/etc/shadow", "web:/"))
                .hasMessageContaining("requires the admin role");
        assertThatThrownBy(
                        () -> printed(new ComposeCp(control, List.of(containers)), "--project-name", "shop", "a", "b"))
                .hasMessageContaining("must be in a container");
    }

    @Test
    void cpHonorsHostAccessCheck() {
        inContainer(inProject("gpu", 1), "c1");
        control.hostAccessRefused = true;

        assertThatThrownBy(() ->
                        printed(new ComposeCp(control, List.of(containers)), "--project-name", "shop", "-", "gpu:/app"))
                .hasMessage("modifyTask is refused");
        assertThatThrownBy(() ->
                        printed(new ComposeCp(control, List.of(containers)), "--project-name", "shop", "gpu:/app", "-"))
                .hasMessage("readFiles is refused");
        assertThat(containers.calls).isEmpty();
    }

    @Test
    void portPrintsPublishedAddress() {
        inContainer(inProject("web", 1), "c1");

        assertThat(printed(new ComposePort(control), "--project-name", "shop", "web", "80"))
                .isEqualTo("0.0.0.0:8080");
        assertThatThrownBy(() -> printed(new ComposePort(control), "--project-name", "shop", "web", "81"))
                .hasMessage("port 81 of shop-web-1 is not published");
    }

    @Test
    void listsProjectsAndTheirImages() {
        Service web = inProject("web", 1);
        inContainer(web, "c1");
        images.localImages.put("alpine:3", "sha256:0123456789abcdef");

        assertThat(printed(new ComposeImages(control, List.of(images)), "--project-name", "shop"))
                .contains("shop-web-1  alpine      3    0123456789ab  4.005MiB");
        assertThat(printed(new ComposeLs(control))).isEqualTo("NAME  STATUS\nshop  running(1)");
    }

    @Test
    void restartsDependentServices() {
        Service db = inProject("db", 1);
        Service web = inProject("web", 1);
        Service.Builder follower = web.toBuilder();
        follower.getSpecBuilder().addDependsOnBuilder().setService("shop_db").setRestart(true);
        control.services.set(1, follower.build());

        assertThat(new DependencyGraph(control.services).withDependents(List.of(db)))
                .extracting(Service::getId)
                .containsExactly(db.getId(), web.getId());
    }

    @Test
    void runAttachesBeforeProgramStarts() throws IOException {
        given("services: {web: {image: web, healthcheck: {test: 'true'}}}");
        images.localImages.put("web", "sha256:1");
        ComposeRun run = new ComposeRun(control, List::of, List.of(images), builds(), CLOCK);

        assertThat(printed(run, "-d", "web", "sleep", "9")).startsWith("shop_web_run_");
        ServiceSpec once = control.services.get(0).getSpec();
        assertThat(once.getTask().getContainer().getHealthcheck().getTestList()).containsExactly("NONE");
        assertThat(once.getTask().getContainer().getArgsList()).containsExactly("sleep", "9");
        assertThat(once.getTask().getRestart().getCondition()).isEqualTo(RestartCondition.NONE);
    }

    @Test
    void scheduledJobCanBeRunButNotStarted() throws IOException {
        given("services: {report: {image: report, x-skep: {schedule: daily}}}");
        images.localImages.put("report", "sha256:1");
        ServiceOption schedule = ServiceOption.value("schedule", "CRON", "").implyingJob();
        ComposeUp up =
                new ComposeUp(control, () -> List.of(schedule), List.of(images), builds(), List.of(containers), CLOCK);

        assertThatThrownBy(() -> printed(up, "-d")).hasMessageContaining("compose up cannot start");
        printed(new ComposeRun(control, () -> List.of(schedule), List.of(images), builds(), CLOCK), "-d", "report");

        ServiceSpec once = control.services.get(0).getSpec();
        assertThat(once.hasReplicated()).isTrue();
        assertThat(once.getAnnotations().getLabelsMap()).doesNotContainKey(schedule.label());
    }

    @Test
    void runOverridesEntrypoint() throws IOException {
        given("services: {web: {image: web, entrypoint: start, command: serve}}");
        printed(
                new ComposeRun(control, List::of, List.of(images), builds(), CLOCK),
                "-d",
                "--entrypoint",
                "certbot certonly -d 'a b'",
                "web");
        printed(
                new ComposeRun(control, List::of, List.of(images), builds(), CLOCK),
                "-d",
                "--entrypoint",
                "",
                "web",
                "bash");

        assertThat(control.services)
                .extracting(service -> service.getSpec().getTask().getContainer())
                .extracting(ContainerSpec::getCommandList, ContainerSpec::getArgsList)
                .containsExactly(
                        tuple(List.of("certbot", "certonly", "-d", "a b"), List.of()),
                        tuple(List.of(""), List.of("bash")));
    }

    @Test
    void runMarksADetachedCommandForRemovalOnlyWithRm() throws IOException {
        given("services: {web: {image: web}}");
        printed(
                new ComposeRun(control, List::of, List.of(images), builds(), CLOCK),
                "-d",
                "--rm",
                "--name",
                "first",
                "web");
        printed(new ComposeRun(control, List::of, List.of(images), builds(), CLOCK), "-d", "--name", "second", "web");

        assertThat(control.services)
                .filteredOn(
                        service -> service.getSpec().getAnnotations().containsLabels("com.docker.compose.oneoff.rm"))
                .extracting(service -> service.getSpec().getAnnotations().getName())
                .containsExactly("first");
    }

    @Test
    void projectDirectoryCanDifferFromFileDirectory() throws IOException {
        Files.createDirectory(parent.resolve("Shop/docker"));
        Files.writeString(
                parent.resolve("Shop/docker/x.yaml"), "services: {db: {image: db, volumes: ['./data:/data']}}");

        printed(up(), "-d", "--project-directory", ".", "--file", "docker/x.yaml");

        assertThat(control.stacks.calls).containsExactly("deploy shop by ada");
        assertThat(deployed(0).getTask().getContainer().getMounts(0).getSource())
                .isEqualTo(parent.resolve("Shop/data").toString());
    }

    @Test
    void runAddsPortsAndMounts() throws IOException {
        given("services: {web: {image: web, ports: ['80:80'], volumes: ['a:/a', 'a:/b']}}\nvolumes: {a: {}}");
        images.localImages.put("web", "sha256:1");
        ComposeRun run = new ComposeRun(control, List::of, List.of(images), builds(), CLOCK);

        String[] words = "-d --name once -p 127.0.0.1:81:80 -v /etc:/a/:ro -v a:/c web".split(" ");
        assertThat(printed(run, words)).isEqualTo("once");
        ServiceSpec once = control.services.get(0).getSpec();
        assertThat(once.getEndpoint().getPortsList())
                .extracting(PortConfig::getHostIp, PortConfig::getPublishedPort, PortConfig::getPublishMode)
                .containsExactly(tuple("127.0.0.1", 81, PublishMode.HOST));
        assertThat(once.getTask().getContainer().getMountsList())
                .extracting(Mount::getSource, Mount::getTarget, Mount::getReadonly)
                .containsExactly(
                        tuple("shop_a", "/b", false), tuple("/etc", "/a/", true), tuple("shop_a", "/c", false));
    }
}
