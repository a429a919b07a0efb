package org.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.volume.SecondWriters;
import org.skep.simulation.host.Data;
import org.skep.simulation.manager.Clients;
import org.skep.store.View;
import org.skep.store.inventory.Drafts;

/** Fixed examples of the refusal of second writers and of empty sources. */
class DataGuaranteesTest extends StackFixture {
    private static final String DB = db("db", "volumes: ['data:/data']");
    private static final String DEPLOY_WITHOUT_PRUNE = "stack deploy -d --resolve-image never -c - ";
    private static final String CREATE = "service create -d --no-resolve-image --name ";

    DataGuaranteesTest() throws IOException {
        super(3);
    }

    private Clients.Result deploy(String arguments, String file) {
        Clients.Result result = world.run(Clients.ADMIN, DEPLOY_WITHOUT_PRUNE + arguments, file);
        world.time.advance(10);
        return result;
    }

    private static void assertRefused(Clients.Result result, String... messages) {
        assertThat(result.output()).contains(messages);
        assertThat(result.succeeded()).isFalse();
    }

    @Test
    void renameRequiresPrune() {
        start(DB);
        String renamed = file(db("postgres", "volumes: ['data:/data']"));

        assertRefused(
                deploy("app", renamed),
                "app_postgres",
                "service app_db",
                "--prune",
                "volume update app_data --shared-writers");
        assertThat(deploy("--dry-run app", renamed).output()).contains("app_postgres", "will be refused");
        assertThat(world.services()).hasSize(1);

        assertThat(deploy("--prune app", renamed).succeeded()).isTrue();
        assertThat(hostsOf("postgres")).containsExactly("host1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"name: app_data", "name: app_data, external: true"})
    void stagingStackDoesNotGetTheVolumeOfProduction(String keys) {
        start(DB);

        assertRefused(
                deploy(
                        "staging",
                        "services:\n  db: {image: 'docker.io/library/db:2', volumes: ['data:/data/']}\nvolumes: {data: {"
                                + keys + "}}"),
                "service app_db");
    }

    @Test
    void operatorCanPermitCopies() {
        start(db("db", "volumes: ['/srv/files:/files']"));
        String copy = CREATE + "copy --mount type=bind,source=/srv/files,target=/files db";
        assertFails(copy, "volume update /srv/files --shared-writers");

        run("volume update /srv/files --shared-writers");
        run(copy);
        run("volume update /srv/files --shared-writers=false");

        run("service update -d --no-resolve-image --image db:2 copy");
        run("service scale -d copy=0");
        run("service scale -d copy=1");
        assertFails(copy.replace("copy", "third"), "second copy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"target=/data other", "target=/backup db", "target=/data,readonly db"})
    void otherProgramsPathsAndReadersShareTheVolume(String mount) {
        start(DB);

        run(CREATE + "other --mount source=app_data," + mount);
        world.time.advance(10);

        assertThat(world.working("other")).hasSize(1);
        // Markers lets only one service write at /data.
        world.violations.clear();
    }

    @Test
    void membersOfAClusterHaveTheirOwnData() {
        for (String host : List.of("host1", "host2")) {
            run(CREATE + host + " --constraint node.hostname==" + host + " --mount source=etcd,target=/etcd db");
            world.time.advance(10);
        }

        assertThat(world.working("host2"))
                .extracting(container -> container.host)
                .containsExactly(second);
        assertFails(CREATE + "third --mount source=etcd,target=/etcd db", "second copy");
    }

    @Test
    void stoppedServiceDoesNotStartBesideItsCopy() {
        start(DB);
        run("service stop app_db");
        run(CREATE + "repair --mount source=app_data,target=/data db");

        assertFails("service start -d app_db", "service repair");

        run("service rm repair");
        run("service start app_db");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stack start -d app", "service scale -d app_db=1", "stack rollback -d --to 2 app"})
    void renameOfAStoppedServiceDoesNotLetBothStart(String command) {
        start(DB);
        run("stack stop app");
        assertThat(deploy("app", file(db("postgres", "volumes: ['data:/data'], environment: [A=b]")))
                        .succeeded())
                .isTrue();

        world.run(command);
        world.time.advance(20);

        assertThat(hostsOf("db")).isEmpty();
        assertThat(hostsOf("postgres")).hasSize(1);
    }

    @Test
    void servicesOfOneDockerDeployShareTheirVolume() {
        dockerDeploy("app_web", "app_twin");

        assertThat(hostsOf("twin")).hasSize(1).isEqualTo(hostsOf("web"));
        assertThatThrownBy(() -> dockerDeploy("app_site")).hasMessageContaining("second copy");
    }

    @Test
    void renamedServiceWithOtherSettingsWaitsInADockerDeploy() {
        dockerDeploy("app_web");

        dockerDeploy("app_next TZ=UTC");
        run("service update -d --force app_web");
        world.time.advance(20);

        assertThat(hostsOf("web")).hasSize(1);
        assertThat(hostsOf("next")).isEmpty();
        assertThat(reasons()).contains("service app_web", "--shared-writers");

        run("service rm app_web");
        world.time.advance(20);

        assertThat(hostsOf("next")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void dockerDeployAddsAWorkerInAnyOrder(boolean workerFirst) {
        dockerDeploy("app_web");
        List<String> services = List.of("app_web", "app_worker ROLE=worker");

        dockerDeploy((workerFirst ? services.reversed() : services).toArray(String[]::new));

        assertThat(hostsOf("worker")).hasSize(1).isEqualTo(hostsOf("web"));
    }

    /** @param services each a name, and optionally a variable */
    private void dockerDeploy(String... services) {
        List<String> deployed = new ArrayList<>();
        for (String service : services) {
            List<String> words = List.of(service.split(" "));
            deployed.add(words.getFirst());
            ServiceSpec.Builder spec = ServiceSpec.newBuilder();
            spec.getAnnotationsBuilder().setName(words.getFirst()).putLabels(Names.STACK_LABEL, "app");
            spec.getReplicatedBuilder().setReplicas(1);
            spec.getTaskBuilder()
                    .getContainerBuilder()
                    .setImage("app:good")
                    .addAllEnv(words.subList(1, words.size()))
                    .addMountsBuilder()
                    .setType(Mount.Type.VOLUME)
                    .setSource("files")
                    .setTarget("/files");
            world.clients.dockerDeploy(spec.build(), world.view().services().named(words.getFirst()), deployed);
            world.time.advance(10);
        }
    }

    @Test
    void completedJobIsNoSecondWriter() {
        String job = " --mode replicated-job --mount source=files,target=/files app finite";
        run(CREATE + "first" + job);
        world.time.advance(60);

        run(CREATE + "second" + job);
        run("service wait second");
    }

    @Test
    void volumeThatAnotherMountHasCreatedIsNoConsent() {
        start(DB);
        run(CREATE + "reader --mount source=new,target=/files,readonly app");
        world.time.advance(10);
        String update = "service update -d --mount-add source=new,target=/data app_db";

        assertFails(update, "volume new, which has no data");
        run("volume create new");
        run(update);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'data:/image'", "'data2:/image'", "'data2:/image/volume/18'"})
    void fileDoesNotOmitOrMoveAMountWithData(String mounts) {
        String database = "services:\n  db: {image: 'cache:good', volumes: [%s]}\nvolumes: {data: {}, data2: {}}";
        deploy("app", database.replace(", data2: {}", "").formatted("'data:/image/volume'"));

        assertRefused(deploy("app", database.formatted(mounts)), "from volume app_data", "--start-empty");
        run("service update -d --mount-rm /image/volume app_db");
    }

    @Test
    void fileDoesNotOmitAMountTogetherWithANewImageName() {
        deploy("app", file("  db: {image: 'cache:good', volumes: ['data:/image/volume']}"));

        assertRefused(deploy("app", file("  db: {image: 'fork:good'}")), "from volume app_data");
    }

    @Test
    void waitingCopyWaitsForATaskThatTheOrchestratorHasYetToStop() {
        dockerDeploy("app_web");
        dockerDeploy("app_next TZ=UTC");
        Service.Builder web = world.view().services().named("app_web").orElseThrow().toBuilder();
        web.getSpecBuilder().getReplicatedBuilder().setReplicas(0);

        View scaled = Drafts.with(world.view(), tx -> tx.update(web.build()));

        assertThat(SecondWriters.describeWait(
                        scaled, scaled.services().named("app_next").orElseThrow()))
                .isPresent();

        run("service scale -d app_web=0");
        world.time.advance(20);

        assertThat(hostsOf("next")).hasSize(1);
    }

    @Test
    void fileMayOmitAMountThatNoVolumeOfTheImageReplaces() {
        start(DB);

        assertThat(deploy("app", file(db("db", "volumes: []"))).succeeded()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--replicas 2", "--update-order start-first"})
    void explicitRequestsForSeveralWritersWarnOnce(String flag) {
        run(CREATE + "db --mount source=files,target=/files db");

        assertThat(run("service update -d " + flag + " db")).contains("write to volume files at the same time");
        assertThat(run("service update -d --env-add A=b db")).doesNotContain("at the same time");
    }

    @Test
    void renamedVolumeRequiresConsent() {
        start(DB);
        String renamed = "services:\n" + db("db", "volumes: ['data2:/data']") + "volumes: {data2: {}}";

        assertRefused(
                deploy("app", renamed), "/data switches from volume app_data to volume app_data2", "--start-empty");
        assertThat(deploy("--dry-run app", renamed).output())
                .contains("/data: app_data -> app_data2", "will be refused");
        assertRefused(deploy("--prune app", renamed.replace("  db:", "  postgres:")), "would start without its data");
        assertThat(world.view().volumes().named("app_data2")).isEmpty();

        assertThat(deploy("--start-empty app", renamed).succeeded()).isTrue();
        run("stack rollback -d app");
    }

    @Test
    void creatingTheSourceIsConsent() {
        start(db("db", "volumes: ['/srv/db:/data']"));
        String toPath = "service update -d --mount-add type=bind,source=/srv/new,target=/data app_db";
        assertFails(toPath, "the path /srv/new, which does not exist yet");
        first.open("/srv/new");
        run(toPath);
        world.time.advance(30);

        Service service = world.view().services().named("app_db").orElseThrow();
        assertThat(world.clients
                        .dockerUpdate(
                                Clients.ADMIN,
                                service,
                                spec -> spec.getTaskBuilder()
                                        .getContainerBuilder()
                                        .getMountsBuilder(0)
                                        .setSource("/srv/typo"))
                        .output())
                .contains("would start without its data");
        run("volume create new");
        run("service update -d --mount-add source=new,target=/data app_db");
    }

    @Test
    void sourceWithoutDataMaySwitch() {
        start(DB);
        first.write("app_data", new Data(new Object(), List.of()));

        run("service update -d --mount-add source=new,target=/data app_db");
    }

    @ParameterizedTest
    @ValueSource(strings = {"service scale app_db=1", "service scale app_db=0", "stack stop app"})
    void namedVolumeDoesNotHideAnAnonymousVolumeWithFiles(String command) {
        start("  db: {image: 'cache:good'}\n");
        run(command);
        world.time.advance(10);

        assertFails(
                "service update -d --mount-add source=new,target=/image/volume app_db",
                "from an anonymous volume to volume new");
    }
}
