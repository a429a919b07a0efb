package org.skep.control.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.server.ManagerFixture.attached;
import static org.skep.control.server.ManagerFixture.network;
import static org.skep.control.server.ManagerFixture.port;
import static org.skep.control.server.ManagerFixture.spec;
import static org.skep.control.testing.Users.ANN;

import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.scheduling.PlacementStrategy;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.network.FakeOverlayDriver;
import org.skep.protocol.Driver;
import org.skep.protocol.GlobalService;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.ReplicatedJob;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateStatus;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;

class ServiceOperationsTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final PlacementStrategyRegistry strategies = new PlacementStrategyRegistry();
    private final ServiceOperations services = new ServiceOperations(manager.access, strategies, manager.drivers);

    private long version(Service service) {
        return service.getMeta().getVersion().getIndex();
    }

    private ServiceSpec scaled(ServiceSpec spec, long replicas) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getReplicatedBuilder().setReplicas(replicas);
        return changed.build();
    }

    private ServiceSpec withName(ServiceSpec spec, String name) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getAnnotationsBuilder().setName(name);
        return changed.build();
    }

    private ServiceSpec withImage(ServiceSpec spec, String image) {
        ServiceSpec.Builder changed = spec.toBuilder();
        changed.getTaskBuilder().getContainerBuilder().setImage(image);
        return changed.build();
    }

    private ServiceSpec publishing(String name, int port, PublishMode mode) {
        ServiceSpec.Builder spec = spec(name).toBuilder();
        spec.getEndpointBuilder().addPorts(port(port, mode));
        return spec.build();
    }

    @Test
    void createReturnsWhatWasStored() {
        Service service = services.create(spec("web"), ANN);

        assertThat(service.getId()).matches("[0-9a-z]{25}");
        assertThat(version(service)).isPositive();
        assertThat(service.getMeta().hasCreatedAt()).isTrue();
        assertThat(service.hasSpecVersion()).isTrue();
        assertThat(service.hasPreviousSpec()).isFalse();
        assertThat(service.getEndpoint().hasSpec()).isTrue();
        assertThat(services.get("web")).isEqualTo(service);
        assertThat(services.list()).containsExactly(service);
    }

    private static ServiceSpec dependingOn(String name, String other) {
        return spec(name).toBuilder()
                .addDependsOn(ServiceDependency.newBuilder().setService(other))
                .build();
    }

    @Test
    void rejectsMissingOrCyclicDependency() {
        assertRefused("NOT_FOUND", "no such service: db", () -> services.create(dependingOn("web", "db"), ANN));
        Service db = services.create(spec("db"), ANN);
        services.create(dependingOn("web", "db"), ANN);

        assertRefused(
                "INVALID_DEPENDENCY",
                "dependency cycle between services: db -> web -> db",
                () -> services.update(db.getId(), version(db), dependingOn("db", "web"), ANN));
        assertRefused(
                "INVALID_DEPENDENCY",
                "dependency cycle between services: one -> one",
                () -> services.create(dependingOn("one", "one"), ANN));
    }

    @Test
    void allowsRemovedDependency() {
        services.create(spec("db"), ANN);
        Service web = services.create(dependingOn("web", "db"), ANN);
        services.remove("db");

        Service changed = services.update(web.getId(), version(web), scaled(dependingOn("web", "db"), 2), ANN);
        assertThat(changed.getSpecVersion()).as("no task is replaced").isEqualTo(web.getSpecVersion());
        services.update(web.getId(), version(changed), scaled(spec("web"), 2), ANN);
        assertThat(services.get("web").getSpecVersion()).isEqualTo(web.getSpecVersion());
    }

    @Test
    void anUnnamedServiceGetsAName() {
        ServiceSpec unnamed = spec("x").toBuilder().clearAnnotations().build();

        assertThat(Names.of(services.create(unnamed, ANN))).matches("[a-z]+_[a-z]+");
    }

    @Test
    void namesConflictWhateverTheirCase() {
        services.create(spec("web"), ANN);

        assertRefused(
                "NAME_CONFLICT", "name conflicts with an existing object", () -> services.create(spec("WEB"), ANN));
    }

    @Test
    void updateKeepsThePreviousSpecAndResetsTheUpdate() {
        Service created = services.create(spec("web"), ANN);
        manager.store.write(tx -> tx.update(tx.services().get(created.getId()).orElseThrow().toBuilder()
                .setUpdateStatus(UpdateStatus.getDefaultInstance())
                .build()));
        Service before = services.get("web");

        Service dependingOn =
                services.update(before.getId(), version(before), withImage(before.getSpec(), "nginx:2"), ANN);

        assertThat(dependingOn.getPreviousSpec()).isEqualTo(before.getSpec());
        assertThat(dependingOn.getPreviousSpecVersion()).isEqualTo(before.getSpecVersion());
        assertThat(dependingOn.getSpecVersion()).isEqualTo(before.getMeta().getVersion());
        assertThat(dependingOn.hasUpdateStatus()).isFalse();
        assertThat(version(dependingOn)).isGreaterThan(version(before));
    }

    /** A client that waits for the update may read the service before the orchestrator does. */
    @Test
    void setsUpdateStatusInSameTransaction() {
        Service created = services.create(spec("web"), ANN);
        manager.givenTask(ManagerFixture.task("t", created.getId(), "web", 1, TaskState.RUNNING)
                .setSpec(created.getSpec().getTask())
                .setSpecVersion(created.getSpecVersion()));

        Service scaled = services.update(created.getId(), version(created), scaled(created.getSpec(), 2), ANN);
        assertThat(scaled.hasUpdateStatus()).as("no task is replaced").isFalse();

        Service updated = services.update(created.getId(), version(scaled), withImage(scaled.getSpec(), "b:2"), ANN);
        assertThat(updated.getUpdateStatus().getState()).isEqualTo(UpdateStatus.UpdateState.UPDATING);

        Service grown = services.update(created.getId(), version(updated), scaled(updated.getSpec(), 3), ANN);
        assertThat(grown.getPreviousSpec()).as("the rollback target").isEqualTo(scaled(created.getSpec(), 3));
    }

    @ParameterizedTest
    @CsvSource({"UPDATING, true", "ROLLBACK_STARTED, true", "PAUSED, true", "COMPLETED, false"})
    void scalingDoesNotInterruptUpdate(UpdateStatus.UpdateState state, boolean continues) {
        Service old = services.create(spec("web"), ANN);
        services.update(old.getId(), version(old), withImage(old.getSpec(), "nginx:2"), ANN);
        manager.store.write(tx -> tx.update(tx.services().get(old.getId()).orElseThrow().toBuilder()
                .setUpdateStatus(UpdateStatus.newBuilder().setState(state))
                .build()));
        Service before = services.get("web");

        Service dependingOn = services.update(before.getId(), version(before), scaled(before.getSpec(), 5), ANN);

        assertThat(dependingOn.getSpec()).isEqualTo(scaled(before.getSpec(), 5));
        assertThat(dependingOn.hasUpdateStatus()).isEqualTo(continues);
        assertThat(dependingOn.getPreviousSpec()).isEqualTo(continues ? scaled(old.getSpec(), 5) : before.getSpec());
    }

    @Test
    void scalingKeepsSpecVersion() {
        Service before = services.create(spec("web"), ANN);

        Service dependingOn = services.update(before.getId(), version(before), scaled(before.getSpec(), 5), ANN);

        assertThat(dependingOn.getSpecVersion()).isEqualTo(before.getSpecVersion());
        assertThat(dependingOn.getSpec().getReplicated().getReplicas()).isEqualTo(5);
    }

    @Test
    void aStaleUpdateIsRefused() {
        Service before = services.create(spec("web"), ANN);
        services.update(before.getId(), version(before), scaled(before.getSpec(), 5), ANN);

        assertRefused(
                "OUT_OF_SEQUENCE",
                "update out of sequence",
                () -> services.update(before.getId(), version(before), scaled(before.getSpec(), 6), ANN));
        assertRefused(
                "OUT_OF_SEQUENCE",
                "update out of sequence",
                () -> services.rollback(before.getId(), 0, OptionalLong.empty(), ANN));
    }

    @Test
    void rejectsModeChangeAndRename() {
        Service web = services.create(spec("web"), ANN);

        assertRefused(
                "MODE_CHANGE",
                "mode",
                () -> services.update(
                        web.getId(),
                        version(web),
                        spec("web").toBuilder()
                                .setGlobal(GlobalService.getDefaultInstance())
                                .build(),
                        ANN));
        assertRefused("NOT_SUPPORTED", "renaming", () -> services.update(web.getId(), version(web), spec("web2"), ANN));
    }

    @ParameterizedTest
    @CsvSource({
        "nginx, nginx:latest, true",
        "host.example.test:5000/nginx:latest, host.example.test:5000/nginx, true",
        "nginx, nginx:1, false",
        "nginx@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef, nginx, false"
    })
    void anImageIsCalledAsTheLastClientCallsIt(String created, String updated, boolean same) {
        ServiceSpec spec = withImage(spec("backup"), created).toBuilder()
                .setReplicatedJob(ReplicatedJob.newBuilder().setMaxConcurrent(1).setTotalCompletions(1))
                .build();
        Service job = services.create(spec, ANN);
        assertThat(job.getSpec()).isEqualTo(spec);

        Service later = services.update(job.getId(), version(job), withImage(spec, updated), ANN);

        assertThat(later.getSpec()).isEqualTo(withImage(spec, updated));
        assertThat(later.getJobStatus().equals(job.getJobStatus()))
                .as("does not run again")
                .isEqualTo(same);
        assertThat(later.getSpecVersion().equals(job.getSpecVersion())).isEqualTo(same);
        assertThat(later.getRevision() == job.getRevision()).isEqualTo(same);
    }

    @Test
    void rejectsUnknownStrategy() {
        strategies.bind(node -> 0, Map.of(PlacementStrategy.PROPERTY, "spread"));
        PlacementStrategy binpack = node -> 1;
        strategies.bind(binpack, Map.of(PlacementStrategy.PROPERTY, "binpack"));
        ServiceSpec.Builder spec = spec("web").toBuilder();
        spec.getTaskBuilder().getPlacementBuilder().setStrategy("binpack");
        Service web = services.create(spec.build(), ANN);

        strategies.unbind(binpack);

        assertRefused(
                "INVALID_PLACEMENT",
                "no placement strategy \"binpack\" (one of spread)",
                () -> services.create(withName(spec.build(), "web2"), ANN));
        Service scaled = services.update(web.getId(), version(web), scaled(web.getSpec(), 5), ANN);
        assertThat(scaled.getSpec().getTask().getPlacement().getStrategy()).isEqualTo("binpack");
    }

    @Test
    void rollbackSwapsTheSpecs() {
        Service first = services.create(spec("web"), ANN);
        Service second = services.update(first.getId(), version(first), withImage(first.getSpec(), "nginx:2"), ANN);

        Service back = services.rollback(second.getId(), version(second), OptionalLong.empty(), ANN);

        assertThat(back.getSpec()).isEqualTo(first.getSpec());
        assertThat(back.getSpecVersion()).isNotIn(first.getSpecVersion(), second.getSpecVersion());
        assertThat(back.getPreviousSpec()).isEqualTo(second.getSpec());
        assertThat(back.getUpdateStatus().getState()).isEqualTo(UpdateStatus.UpdateState.ROLLBACK_STARTED);
    }

    @Test
    void rollbackNeedsAPreviousSpec() {
        Service web = services.create(spec("web"), ANN);

        assertRefused(
                "NO_PREVIOUS_SPEC",
                "web",
                () -> services.rollback(web.getId(), version(web), OptionalLong.empty(), ANN));
    }

    @Test
    void networksAreResolvedToIds() {
        manager.givenNetwork("net1", network("front"));

        assertThat(services.create(attached("a", "front"), ANN)
                        .getSpec()
                        .getTask()
                        .getNetworks(0)
                        .getTarget())
                .isEqualTo("net1");
        assertThat(services.create(attached("b", "ne"), ANN)
                        .getSpec()
                        .getTask()
                        .getNetworks(0)
                        .getTarget())
                .isEqualTo("net1");
        ServiceSpec old = spec("c").toBuilder()
                .addNetworks(NetworkAttachmentConfig.newBuilder().setTarget("front"))
                .build();
        assertThat(services.create(old, ANN).getSpec().getTask().getNetworks(0).getTarget())
                .isEqualTo("net1");
    }

    @Test
    void wrongNetworksAreRefused() {
        manager.givenNetwork("net1", network("front"));
        manager.givenNetwork(
                "net2", network("ingress").toBuilder().setIngress(true).build());
        ServiceSpec.Builder twice = attached("web", "front").toBuilder();
        twice.getTaskBuilder().addNetworks(NetworkAttachmentConfig.newBuilder().setTarget("net1"));

        assertRefused("NOT_FOUND", "no such network: back", () -> services.create(attached("web", "back"), ANN));
        assertRefused("AMBIGUOUS", "2 matches", () -> services.create(attached("web", "net"), ANN));
        assertRefused("INVALID_NETWORK", "ingress", () -> services.create(attached("web", "ingress"), ANN));
        assertRefused("INVALID_NETWORK", "twice", () -> services.create(twice.build(), ANN));
        assertThat(services.list()).isEmpty();
    }

    @Test
    void portsOfTwoServicesConflictUnlessBothAreHostPorts() {
        FakeOverlayDriver.bind(manager);
        manager.givenNetwork(
                "net2", network("ingress").toBuilder().setIngress(true).build());
        Service host = services.create(publishing("host", 80, PublishMode.HOST), ANN);
        services.create(publishing("host2", 80, PublishMode.HOST), ANN);
        services.create(publishing("mesh", 81, PublishMode.INGRESS), ANN);

        assertRefused(
                "PORT_CONFLICT",
                "in use by service",
                () -> services.create(publishing("c", 80, PublishMode.INGRESS), ANN));
        assertRefused("PORT_CONFLICT", "mesh", () -> services.create(publishing("c", 81, PublishMode.HOST), ANN));
        assertRefused(
                "PORT_CONFLICT",
                "as ingress port",
                () -> services.update(host.getId(), version(host), publishing("host", 81, PublishMode.INGRESS), ANN));
        services.update(host.getId(), version(host), host.getSpec(), ANN);
    }

    @Test
    void mountCreatesMissingVolume() {
        ServiceSpec.Builder spec = spec("web").toBuilder();
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addMounts(Mount.newBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource("data")
                        .setTarget("/data"))
                .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget("/anonymous"));
        services.create(spec.build(), ANN);

        assertThat(manager.store.view().volumes().all()).singleElement().satisfies(volume -> {
            assertThat(Names.of(volume)).isEqualTo("data");
            assertThat(volume.getSpec().getDriver().getName()).isEqualTo("local");
        });
    }

    @Test
    void rejectsVolumeNamesThatDifferOnlyInCase() {
        services.create(mounting("web", "data"), ANN);
        ServiceSpec both = mounting("db", "files");

        assertRefused(
                "NAME_CONFLICT", "volume data already exists", () -> services.create(mounting("db", "Data"), ANN));
        assertRefused(
                "NAME_CONFLICT",
                "volume files already exists",
                () -> services.create(
                        both.toBuilder()
                                .setTask(both.getTask().toBuilder()
                                        .setContainer(both.getTask().getContainer().toBuilder()
                                                .addMounts(both.getTask().getContainer().getMounts(0).toBuilder()
                                                        .setSource("Files")
                                                        .setTarget("/other"))))
                                .build(),
                        ANN));
    }

    private static ServiceSpec mounting(String service, String volume) {
        ServiceSpec.Builder spec = spec(service).toBuilder();
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addMounts(Mount.newBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource(volume)
                        .setTarget("/data"));
        return spec.build();
    }

    @Test
    void aMountCannotNameAnotherDriverThanItsVolume() {
        manager.store.write(tx -> tx.create(Volume.newBuilder()
                .setId("v")
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(
                                org.skep.protocol.Annotations.newBuilder().setName("data"))
                        .setDriver(Driver.newBuilder().setName("nfs")))
                .build()));
        ServiceSpec.Builder web = spec("web").toBuilder();
        web.getTaskBuilder()
                .getContainerBuilder()
                .addMounts(Mount.newBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource("data")
                        .setTarget("/data")
                        .setVolumeOptions(Mount.VolumeOptions.newBuilder()
                                .setDriverConfig(Driver.newBuilder().setName("local"))));

        assertRefused("INVALID_MOUNT", "nfs", () -> services.create(web.build(), ANN));
    }

    @Test
    void removeTakesNameIdOrPrefix() {
        Service web = services.create(spec("web"), ANN);

        services.remove(web.getId().substring(0, 10));

        assertThat(services.list()).isEmpty();
        assertRefused("NOT_FOUND", "no such service: web", () -> services.remove("web"));
        assertRefused("NOT_FOUND", "web", () -> services.get("web"));
        assertRefused("NOT_FOUND", web.getId(), () -> services.update(web.getId(), 1, spec("web"), ANN));
    }

    @Test
    void anIdWinsOverANameAndANameOverAPrefix() {
        manager.store.write(tx -> {
            tx.create(Service.newBuilder().setId("abc").setSpec(spec("one")).build());
            tx.create(Service.newBuilder().setId("abd").setSpec(spec("ab")).build());
            tx.create(Service.newBuilder().setId("xyz").setSpec(spec("abc")).build());
        });

        assertThat(services.get("abc").getId()).isEqualTo("abc");
        assertThat(services.get("ab").getId()).isEqualTo("abd");
        assertThat(services.get("x").getId()).isEqualTo("xyz");
        assertRefused("AMBIGUOUS", "2 matches found", () -> services.get("a"));
        assertRefused("NOT_FOUND", "ONE", () -> services.get("ONE"));
        assertRefused("INVALID_ARGUMENT", "empty", () -> services.get(""));
    }

    @Test
    void invalidRequestWritesNothing() {
        long entries = manager.store.entries();

        assertRefused("INVALID_IMAGE", "image", () -> services.create(withImage(spec("web"), ""), ANN));

        assertThat(manager.store.entries()).isEqualTo(entries);
    }
}
