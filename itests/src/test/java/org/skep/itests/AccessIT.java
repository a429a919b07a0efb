package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.SSH;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;

/** The same policy at every entry point: action × role × shell, Docker API and dashboard. */
@Requires(SSH)
class AccessIT {

    private static final List<String> ROLES = List.of("viewer", "operator", "admin");
    private static final String SERVICE =
            "{\"Name\":\"web\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"x\"%s}%s}}";

    private static final Map<String, DashboardClient> DASHBOARDS = new HashMap<>();

    private static SkepNode node;
    private static Path key;

    @BeforeAll
    static void start() throws Exception {
        node = new SkepNode(
                Distribution.workDirectory("access").resolve("state"),
                "--runtime",
                "process",
                "--ui-addr",
                "127.0.0.1:0");
        node.start();
        node.init();
        key = node.stateDir().resolve("ssh/client_key");
        for (String role : ROLES) {
            node.skep("user", "add", role, "--role", role, "--key", key + ".pub")
                    .expectSuccess();
            DASHBOARDS.put(role, DashboardClient.signIn(node, role, key));
        }
        node.skep("service create --quiet --update-monitor 100ms --name host x sleep 600")
                .expectSuccess();
        node.skep("service create --detach --name idle --constraint node.labels.none==x x sleep 600")
                .expectSuccess();
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    /** @param api the method, path and optional body; empty if the API has no such call */
    private static Arguments action(String role, String shell, String api, boolean dashboard) {
        return Arguments.of(role, shell, api, dashboard);
    }

    static Stream<Arguments> actions() {
        String nowhere = ",\"Placement\":{\"Constraints\":[\"node.labels.none==x\"]}";
        String create = "service create --detach --name web --constraint node.labels.none==x ";
        return Stream.of(
                action("viewer", "service inspect idle", "GET /services/idle", true),
                action("viewer", "secret ls", "GET /secrets", false),
                action("operator", "service scale --detach host=1", "POST /services/none/update?version=1 {}", true),
                action("operator", create + "x", "POST /services/create " + SERVICE.formatted("", nowhere), false),
                action("operator", "secret rm none", "DELETE /secrets/none", false),
                action("operator", "network rm none", "DELETE /networks/none", false),
                action("operator", "volume rm none", "DELETE /volumes/none", false),
                action(
                        "admin",
                        create + "--mount type=bind,src=/,dst=/host x",
                        "POST /services/create "
                                + SERVICE.formatted(
                                        ",\"Mounts\":[{\"Type\":\"bind\",\"Source\":\"/\",\"Target\":\"/host\"}]",
                                        nowhere),
                        false),
                action(
                        "admin",
                        create + "--cap-add SYS_ADMIN x",
                        "POST /services/create " + SERVICE.formatted(",\"CapabilityAdd\":[\"CAP_SYS_ADMIN\"]", nowhere),
                        false),
                action(
                        "admin",
                        "service update --detach --network-add host idle",
                        "POST /services/create "
                                + SERVICE.formatted("", nowhere + ",\"Networks\":[{\"Target\":\"host\"}]"),
                        true),
                action(
                        "admin",
                        "volume create -o type=none -o o=bind -o device=/etc etc",
                        "POST /volumes/create {\"Name\":\"root\",\"DriverOpts\":{\"type\":\"none\",\"o\":\"bind\",\"device\":\"/\"}}",
                        false),
                action("admin", "task exec host.1 true", "POST /containers/{task}/exec {\"Cmd\":[\"true\"]}", false),
                action("admin", "node update --label-add a=b none", "POST /nodes/none/update?version=1 {}", true),
                action("admin", "swarm unlock-key", "GET /swarm/unlockkey", false),
                action("admin", "user ls", "", false));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("actions")
    void actionRequiresSameRoleAtEveryEntryPoint(String requiredRole, String shell, String api, boolean dashboard)
            throws Exception {
        for (String role : ROLES) {
            Map<String, String> responses = new TreeMap<>();
            Result result = node.sshAs(role, key, "", shell);
            responses.put("shell", result.out() + result.err());
            reset();
            if (!api.isEmpty()) {
                responses.put("API", request(role, api));
                reset();
            }
            if (dashboard) {
                responses.put(
                        "dashboard", DASHBOARDS.get(role).post("/run", shell).body());
                reset();
            }
            boolean allowed = ROLES.indexOf(role) >= ROLES.indexOf(requiredRole);
            responses.forEach((entry, response) -> assertThat(
                            response.contains("needs the role") && response.contains(role + " is " + role))
                    .as("%s is refused at the %s: %s", role, entry, response)
                    .isEqualTo(!allowed));
            if (!api.isEmpty()) {
                assertThat(responses.get("API").startsWith("HTTP/1.1 403"))
                        .as(responses.get("API"))
                        .isEqualTo(!allowed);
            }
        }
    }

    /** Undoes what an allowed action has changed; each command fails if there is nothing to undo. */
    private static void reset() {
        node.skep("service rm web; service update --detach --network-rm host idle");
    }

    private static String request(String user, String call) {
        String[] parts = call.split(" ", 3);
        String path = parts[1].contains("{task}")
                ? parts[1].replace(
                        "{task}",
                        node.skep("service ps -q --no-trunc host")
                                .expectSuccess()
                                .strip())
                : parts[1];
        return node.requestAs(user, key, parts[0] + " " + path, parts.length > 2 ? parts[2] : "");
    }

    @Test
    void hidesArgumentsOfExecFromOtherUsersAndAuditLog() throws IOException {
        node.skep("task", "exec", "host.1", "echo", "password hunter2").expectSuccess();
        String events = "events --since 10m --until 0s --filter type=task";

        assertThat(node.skep(events).expectSuccess()).contains("hunter2");
        assertThat(node.sshAs("admin", key, "", events).expectSuccess()).doesNotContain("hunter2");
        assertThat(node.sshAs("viewer", key, "", events).expectSuccess())
                .contains("command=echo ***")
                .doesNotContain("hunter2");
        assertThat(request(
                        "viewer",
                        "GET /events?since=1&until=" + (Instant.now().getEpochSecond() + 1)
                                + "&filters=%7B%22type%22:%5B%22task%22%5D%7D"))
                .contains("echo ***")
                .doesNotContain("hunter2");
        assertThat(readAuditLog()).contains("task exec host.1 echo ***").doesNotContain("hunter2");
    }

    @Test
    void auditsDeniedReads() throws IOException {
        request("operator", "GET /swarm/unlockkey");

        assertThat(readAuditLog())
                .containsPattern(
                        "\"user\":\"operator\",.*\"method\":\"GET\",\"path\":\"/swarm/unlockkey\",\"status\":403");
    }

    private static String readAuditLog() throws IOException {
        return Files.readString(node.stateDir().resolve("log/audit.log"));
    }

    @Test
    void auditLogExplainsAnExpiredCertificate() {
        String authority = node.stateDir().resolveSibling("authority").toString();
        Path laptop = node.stateDir().resolveSibling("laptop");
        String script = "for key in $0 $1; do ssh-keygen -q -t ed25519 -N '' -f $key; done;"
                + " ssh-keygen -s $0 -n ann -V -2h:-1h -I old-laptop $1.pub; echo cert-authority $(cat $0.pub)";
        String entry = ProcessRunner.run(List.of("sh", "-ec", script, authority, laptop.toString()))
                .expectSuccess();
        node.skep("user", "add", "ann", "--role", "viewer", "--key", entry.strip())
                .expectSuccess();

        node.sshAs("ann", laptop, "", "whoami").expect(255);

        await().untilAsserted(() -> assertThat(node.stateDir().resolve("log/audit.log"))
                .content()
                .contains("old-laptop", "the certificate has expired"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"Name\":\"lan\",\"Options\":{\"com.docker.network.bridge.name\":\"skeptest0\"}}",
                "{\"Name\":\"lan\",\"ipam\":{\"config\":[{\"subnet\":\"::ffff:192.0.2.0/120\"}]}}"
            })
    void restrictedOperatorCannotGiveAnEngineNetworkABridgeOrAddressesOfTheHost(String network) {
        assertThat(node.requestAs("operator", key, "POST /networks/create", network))
                .startsWith("HTTP/1.1 403");
    }
}
