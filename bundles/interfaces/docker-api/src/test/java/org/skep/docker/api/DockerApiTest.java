package org.skep.docker.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.command.Role.ADMIN;
import static org.skep.api.command.Role.OPERATOR;
import static org.skep.api.command.Role.VIEWER;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.node.NodeConfig;
import org.skep.control.Control;
import org.skep.control.LocalTasks;
import org.skep.control.SwarmLifecycle;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.docker.api.http.EngineAccess;
import org.skep.docker.api.http.EngineResponse;
import org.skep.docker.api.testing.PartialStub;
import org.skep.docker.api.testing.RecordingExchange;
import org.skep.http.Exchange;
import org.skep.protocol.Cluster;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateChecks;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.DataRowList;
import org.skep.protocol.control.Explanation;
import org.skep.protocol.control.Invitation;
import org.skep.protocol.control.TaskCounts;
import org.skep.protocol.control.TaskList;
import org.skep.protocol.volume.DataRow;
import org.skep.rules.CheckedUpdates;
import org.skep.shell.budget.MemoryBudget;

class DockerApiTest {

    private static final String TOKEN = "SWMTKN-1-secret";

    private final List<Service> services = new ArrayList<>(List.of(service("web"), service("db")));
    private final List<String> proxied = new ArrayList<>();
    private final List<DataRow> dataRows = new ArrayList<>();
    private final List<String> serviceWarnings = new ArrayList<>();
    private final DockerApi api = new DockerApi(control(), swarm(), config(), new MemoryBudget(), engine());

    @AfterEach
    void close() {
        api.close();
    }

    private static Service service(String name) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getAnnotationsBuilder().setName(name).putLabels("name", name);
        spec.getReplicatedBuilder().setReplicas(2);
        spec.getTaskBuilder().getContainerBuilder().setImage("nginx:1");
        Service.Builder service = Service.newBuilder().setId(name + "1").setSpec(spec);
        service.getSpecVersionBuilder().setIndex(9);
        return service.build();
    }

    private static Task task(String service, long version, TaskState state) {
        Task.Builder task =
                Task.newBuilder().setId("t" + version).setServiceId(service).setSlot(1);
        task.getSpecVersionBuilder().setIndex(version);
        task.getStatusBuilder().setState(state);
        return task.setDesiredState(TaskState.RUNNING).build();
    }

    private Control control() {
        Task keptByRollback = task("web1", 7, TaskState.SHUTDOWN).toBuilder()
                .setSpec(service("web").getSpec().getTask())
                .build();
        List<Task> tasks =
                List.of(task("web1", 9, TaskState.RUNNING), task("web1", 8, TaskState.SHUTDOWN), keptByRollback);
        FakeLeader leader =
                new FakeLeader().services(() -> services).nodes(List::of).tasks(() -> tasks);
        leader.on(
                ControlGrpc.getListTasksMethod(),
                request -> request.getCountsOnly()
                        ? TaskList.newBuilder()
                                .addCounts(TaskCounts.newBuilder()
                                        .setServiceId("web1")
                                        .setRunning(1))
                                .build()
                        : TaskList.newBuilder().addAllTasks(tasks).build());
        leader.onChange(
                ControlGrpc.getRemoveServiceMethod(),
                request -> services.removeIf(service -> service.getId().equals(request.getReference())));
        leader.on(ControlGrpc.getUpdateServiceMethod(), request -> {
            throw SkepException.state("OUT_OF_SEQUENCE", "service web: update out of sequence", "again");
        });
        leader.on(
                ControlGrpc.getListDataRowsMethod(),
                request -> DataRowList.newBuilder().addAllRows(dataRows).build());
        leader.on(ControlGrpc.getCreateServiceMethod(), request -> service("new"));
        leader.on(
                ControlGrpc.getGetServiceWarningsMethod(),
                request ->
                        Explanation.newBuilder().addAllReasons(serviceWarnings).build());
        leader.on(ControlGrpc.getRollbackServiceMethod(), request -> {
            dataRows.add(dataRow("added", DataRow.Result.STARTS_EMPTY));
            return service("web");
        });
        leader.on(ControlGrpc.getGetClusterMethod(), request -> Cluster.getDefaultInstance());
        leader.on(
                ControlGrpc.getGetJoinTokenMethod(),
                request -> Invitation.newBuilder().setToken(TOKEN).build());
        return new StubControl(leader) {
            @Override
            public LocalTasks localTasks() {
                return PartialStub.of(LocalTasks.class, Map.of("all", none -> tasks));
            }
        };
    }

    private static SwarmLifecycle swarm() {
        SwarmLifecycle.Status status = new SwarmLifecycle.Status(
                SwarmLifecycle.State.ACTIVE,
                "n1",
                "c1",
                true,
                true,
                "",
                "",
                "",
                Optional.empty(),
                List.of(),
                "alpha",
                "docker",
                "20.10");
        return PartialStub.of(SwarmLifecycle.class, Map.of("membership", args -> status));
    }

    private static NodeConfig config() {
        return new NodeConfig(
                "0.1",
                Path.of("state"),
                "alpha",
                new InetSocketAddress("127.0.0.1", 8022),
                NodeConfig.RuntimeChoice.DOCKER,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);
    }

    private EngineAccess engine() {
        return new EngineAccess() {
            @Override
            public void handle(Exchange exchange, String version, String path) throws IOException {
                proxied.add(exchange.method() + " " + version + " " + path);
                exchange.answer(200, Map.of("api-version", "1.41"), new byte[0]);
            }

            @Override
            public EngineResponse request(String method, String target, byte[] body) {
                throw SkepException.resource("ENGINE_UNAVAILABLE", "the engine does not answer", "start it", null);
            }
        };
    }

    private RecordingExchange sendRequest(Role role, String method, String target, String body) throws IOException {
        RecordingExchange asked = new RecordingExchange(role, method, target, body);
        api.handle(asked);
        return asked;
    }

    private RecordingExchange get(String target) throws IOException {
        return sendRequest(VIEWER, "GET", target, "");
    }

    private static String filters(String json) {
        return "filters=" + URLEncoder.encode(json, StandardCharsets.UTF_8);
    }

    @Test
    void everyResponseHasVersionHeaders() throws IOException {
        for (String target : List.of("/_ping", "/services", "/nothing", "/v1.30/containers/json")) {
            assertThat(get(target).responseHeaders)
                    .as(target)
                    .containsEntry("Api-Version", "1.52")
                    .containsEntry("Ostype", "linux");
        }
        RecordingExchange ping = get("/_ping");
        assertThat(ping.text()).isEqualTo("OK");
        assertThat(ping.responseHeaders).containsEntry("Swarm", "active/manager");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET    | /v1.9/services            | 400 | text/plain; charset=utf-8 | version 1.9 is too old. Minimum supported API version is 1.24
            GET    | /v1.53/services           | 400 | application/json | version 1.53 is too new. Maximum supported API version is 1.52
            GET    | /v1.24/secrets            | 400 | application/json | /secrets requires API version 1.25
            GET    | /v1.52                    | 404 | application/json | page not found
            GET    | /service                  | 404 | application/json | page not found
            PUT    | /services                 | 404 | application/json | page not found
            GET    | /services/nothing         | 404 | application/json | not found
            GET    | /services?filters=1       | 400 | application/json | invalid filter
            POST   | /services/web/update      | 400 | application/json | invalid swarm object version ''
            GET    | /services/web/logs        | 400 | application/json | at least one stream
            """)
    void errorsMatchDocker(String method, String target, int status, String type, String message) throws IOException {
        RecordingExchange asked = sendRequest(ADMIN, method, target, "");
        assertThat(asked.status).isEqualTo(status);
        assertThat(asked.responseHeaders).containsEntry("Content-Type", type);
        assertThat(asked.text()).contains(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&rollback=", "&rollback=none"})
    void versionConflictEndsWithDockersPhrase(String more) throws IOException {
        RecordingExchange asked = sendRequest(
                ADMIN,
                "POST",
                "/services/web/update?version=1" + more,
                "{\"Name\":\"web\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"a\"}}}");
        assertThat(asked.status).isEqualTo(500);
        assertThat(asked.text()).isEqualTo("{\"message\":\"service web: update out of sequence\"}\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"name\":{\"we\":true}}", "{\"name\":[\"we\"],\"label\":[\"name=web\"]}"})
    void acceptsBothFilterFormats(String filters) throws IOException {
        assertThat(get("/services?" + filters(filters)).text()).contains("web1").doesNotContain("db1");
    }

    @Test
    void upToDateFilterUsesCurrentSpec() throws IOException {
        String wanted = "{\"service\":{\"web1\":true},\"_up-to-date\":{\"true\":true}}";
        assertThat(get("/tasks?" + filters(wanted)).text())
                .contains("\"t9\"", "\"t7\"")
                .doesNotContain("\"t8\"");
        assertThat(get("/tasks?" + filters("{\"desired-state\":[\"Running\"]}")).status)
                .isEqualTo(200);
        assertThat(get("/services?status=true").text())
                .contains("\"ServiceStatus\":{\"RunningTasks\":1,\"DesiredTasks\":2,\"CompletedTasks\":0}");
    }

    @Test
    void unpromotedCanaryIsNotUpToDate() throws IOException {
        services.set(
                0,
                CheckedUpdates.with(
                        services.get(0),
                        UpdateChecks.newBuilder()
                                .setStage(UpdateChecks.Stage.CANARIES_RUNNING)
                                .build()));
        assertThat(get("/tasks?" + filters("{\"service\":[\"web1\"],\"_up-to-date\":[\"true\"]}"))
                        .text())
                .isEqualToIgnoringWhitespace("[]");
    }

    @Test
    void readSeesWriteFromAnotherEntryPoint() throws IOException {
        for (int i = 0; i < 20; i++) {
            String name = "new" + i;
            assertThat(get("/services/" + name).status).isEqualTo(404);
            assertThat(get("/services").text()).doesNotContain("\"Name\":\"" + name + "\"");

            services.add(service(name));

            assertThat(get("/services/" + name).status).isEqualTo(200);
            assertThat(get("/services").text()).contains("\"Name\":\"" + name + "\"");
            services.remove(service(name));
        }
    }

    @Test
    void listOmitsRemovedService() throws IOException {
        assertThat(get("/services").text()).contains("db1");
        assertThat(sendRequest(OPERATOR, "DELETE", "/services/db1", "").status).isEqualTo(200);
        assertThat(get("/services").text()).doesNotContain("db1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/swarm", "/v1.41/swarm", "/%73warm", "/v1.41/%73w%61rm"})
    void onlyAdminsSeeTokens(String path) throws IOException {
        assertThat(get(path).text()).contains("JoinTokens").doesNotContain(TOKEN);
        assertThat(sendRequest(OPERATOR, "GET", path, "").text()).doesNotContain(TOKEN);
        assertThat(sendRequest(ADMIN, "GET", path, "").text()).contains(TOKEN);
    }

    @ParameterizedTest
    @CsvSource({
        "GET,/swarm/unlockkey",
        "GET,/v1.41/swarm%2funlockkey",
        "POST,/swarm/leave",
        "POST,/services/create",
        "DELETE,/services/web1",
        "POST,/nodes/n1/update"
    })
    void viewersCanOnlyRead(String method, String path) throws IOException {
        RecordingExchange asked = sendRequest(VIEWER, method, path, "");
        assertThat(asked.status).isEqualTo(403);
        assertThat(asked.text()).contains("needs the role").contains("ann is viewer");
    }

    private static DataRow dataRow(String volume, DataRow.Result failure) {
        return DataRow.newBuilder()
                .setService("web")
                .setSource(volume)
                .setFailure(failure)
                .setRemedy("fix it")
                .build();
    }

    @Test
    void createReturnsTheWarningsOfTheLeader() throws IOException {
        serviceWarnings.add("from a plug-in");

        assertThat(sendRequest(
                                Role.OPERATOR,
                                "POST",
                                "/services/create",
                                "{\"TaskTemplate\": {\"ContainerSpec\": {\"Image\": \"a\"}}}")
                        .text())
                .contains("\"Warnings\":[\"from a plug-in\"]");
    }

    @Test
    void createWarnsAboutDataAtRisk() throws IOException {
        dataRows.addAll(List.of(dataRow("safe", DataRow.Result.KEEPS), dataRow("db", DataRow.Result.WAITS)));

        assertThat(sendRequest(Role.OPERATOR, "POST", "/services/create", """
                        {"TaskTemplate": {"ContainerSpec": {"Image": "a",
                          "Mounts": [{"Type": "volume", "Source": "db", "Target": "/db"}]}}}""").text())
                .contains("\"Warnings\":[\"service web uses volume db (node: not chosen yet, backup: no, update: keeps"
                        + " data, drain: keeps data, node failure: waits): fix it\"]");
    }

    @Test
    void updateWarnsOnlyAboutChangedData() throws IOException {
        dataRows.add(dataRow("unchanged", DataRow.Result.WAITS));

        assertThat(sendRequest(
                                Role.OPERATOR,
                                "POST",
                                "/services/web/update?version=1&rollback=previous",
                                "{\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"a\"}}}")
                        .text())
                .contains("volume added", "node failure: starts empty")
                .doesNotContain("unchanged");
    }

    @Test
    void infoWarnsWhenEngineIsUnreachable() throws IOException {
        assertThat(get("/info").text())
                .contains("\"LocalNodeState\":\"active\"", "WARNING: the engine does not answer (start it)");
    }

    @Test
    void proxiesEnginePathsInCanonicalForm() throws IOException {
        sendRequest(ADMIN, "GET", "/v1.30/images/example.com%2Fapp:1/json", "");
        sendRequest(ADMIN, "POST", "/containers/a%20b/start", "");
        assertThat(proxied)
                .containsExactly("GET 1.30 /images/example.com/app:1/json", "POST 1.52 /containers/a%20b/start");
        assertThat(sendRequest(ADMIN, "GET", "/images/%2e%2e/json", "").status).isEqualTo(404);
        assertThat(proxied).hasSize(2);
    }
}
