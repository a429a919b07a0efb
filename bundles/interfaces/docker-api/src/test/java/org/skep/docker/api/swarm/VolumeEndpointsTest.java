package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.HostAccessGuard;
import org.skep.control.SwarmLifecycle;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.http.EngineAccess;
import org.skep.docker.api.http.EngineResponse;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.api.testing.PartialStub;
import org.skep.docker.api.testing.RecordingExchange;
import org.skep.protocol.Mount;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.VolumeRemoval;
import org.skep.shell.budget.MemoryBudget;

/** A service uses the volume "data". The engine has the volumes "data" and "rest", which no container mounts. */
class VolumeEndpointsTest {

    private final ApiRouter routes = new ApiRouter();
    private boolean engineUnreachable;
    private boolean manager = true;
    private final List<RemoveVolumeRequest> removals = new ArrayList<>();

    VolumeEndpointsTest() {
        Volume.Builder data = Volume.newBuilder().setId("v1");
        data.getSpecBuilder().getAnnotationsBuilder().setName("data");
        Volume.Builder rest = Volume.newBuilder().setId("v2");
        rest.getSpecBuilder().getAnnotationsBuilder().setName("rest");
        rest.addLocationsBuilder().setNodeId("n1");
        Volume.Builder remote = Volume.newBuilder().setId("v3");
        remote.getSpecBuilder().getAnnotationsBuilder().setName("remote");
        remote.addLocationsBuilder().setNodeId("n2");
        Service.Builder db = Service.newBuilder();
        db.getSpecBuilder()
                .getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource("data");
        FakeLeader leader = new FakeLeader()
                .volumes(() -> List.of(data.build(), rest.build(), remote.build()))
                .services(() -> List.of(db.build()));

        leader.on(ControlGrpc.getRemoveVolumeMethod(), request -> {
            removals.add(request);
            return request.getReference().equals("remote")
                    ? VolumeRemoval.newBuilder().addKeptOn("n2").build()
                    : VolumeRemoval.getDefaultInstance();
        });
        new VolumeEndpoints(
                        new StubControl(leader) {
                            @Override
                            public HostAccessGuard hostAccess() {
                                return PartialStub.of(HostAccessGuard.class, Map.of("createVolume", none -> null));
                            }
                        },
                        new ManagerRoleGuard(
                                PartialStub.of(SwarmLifecycle.class, Map.of("membership", args -> status()))),
                        new LocalEngineClient(
                                () -> PartialStub.of(EngineAccess.class, Map.of("request", args -> ask()))),
                        new ReadHandlers(new MemoryBudget()))
                .register(routes);
    }

    private SwarmLifecycle.Status status() {
        return new SwarmLifecycle.Status(
                SwarmLifecycle.State.ACTIVE,
                "n1",
                "c1",
                manager,
                manager,
                "",
                "",
                "",
                Optional.empty(),
                List.of(),
                "a",
                "docker",
                "");
    }

    private EngineResponse ask() {
        if (engineUnreachable) {
            throw SkepException.resource("ENGINE_UNAVAILABLE", "the engine does not answer", "", null);
        }
        byte[] volumes = "{\"Volumes\":[{\"Name\":\"data\",\"Labels\":{\"org.skep.volume\":\"\"}},{\"Name\":\"rest\"}]}"
                .getBytes(StandardCharsets.UTF_8);
        return new EngineResponse(200, Map.of(), new ByteArrayInputStream(volumes));
    }

    private String call(String method, String target) throws Exception {
        RecordingExchange asked =
                new RecordingExchange(Role.OPERATOR, method, target, method.equals("POST") ? "{\"Name\":\"new\"}" : "");
        assertThat(routes.dispatch(new DefaultHeadersExchange(asked, Map.of()), ApiPath.of(asked.path())))
                .isTrue();
        return asked.text();
    }

    @Test
    void volumeUsedByServiceIsNotDangling() throws Exception {
        String dangling = "?filters=" + Filters.encode(Map.of("dangling", List.of("true")));
        assertThat(call("GET", "/volumes")).contains("\"data\"", "\"rest\"");
        assertThat(call("GET", "/volumes" + dangling)).contains("\"rest\"").doesNotContain("\"data\"");
    }

    @Test
    void pruneByOldClientKeepsDataOfSwarmVolumes() throws Exception {
        assertThat(call("POST", "/v1.41/volumes/prune"))
                .contains("VolumesDeleted")
                .doesNotContain("rest");
    }

    @Test
    void pruneOnWorkerKeepsVolumesThatSkepCreated() throws Exception {
        manager = false;

        assertThat(call("POST", "/v1.41/volumes/prune")).contains("rest").doesNotContain("data");
    }

    @Test
    void deletesOnlyTheDataOfThisNode() throws Exception {
        call("DELETE", "/volumes/remote");
        assertThat(call("POST", "/volumes/prune?filters=" + Filters.encode(Map.of("all", List.of("true")))))
                .contains("rest")
                .doesNotContain("remote");

        assertThat(removals).isNotEmpty().allSatisfy(request -> {
            assertThat(request.getKeepUnlisted()).isTrue();
            assertThat(request.getListed().getNodeIdsList()).containsExactly("n1");
        });
    }

    @Test
    void nameFilterIsRegex() {
        Filters wanted = new Filters(Map.of("name", List.of("^data$")));
        assertThat(wanted.matchesRegex("name", "data")).isTrue();
        assertThat(wanted.matchesRegex("name", "mydata")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "GET,/volumes",
        "GET,/volumes/data",
        "POST,/volumes/create",
        "POST,/volumes/prune",
        "DELETE,/volumes/data"
    })
    void failsWhileEngineIsUnreachable(String method, String target) {
        engineUnreachable = true;
        assertThatThrownBy(() -> call(method, target)).hasMessage("the engine does not answer");
    }
}
