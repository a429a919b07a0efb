package org.skep.itests.differential;

import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.itests.hosts.VirtualHost;

/**
 * Writes generated specifications through the Docker API, and records what a manager and a worker return.
 *
 * @param socket returns the path of the API's socket on a host
 */
record ReadBackScenario(
        VirtualHost manager, VirtualHost worker, Function<VirtualHost, String> socket, Transcript transcript) {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long SEED = Long.getLong("skep.seed", 1);
    private static final int SERVICES = 40;
    private static final int OTHERS = 6;

    void run() throws IOException {
        SpecGenerator specs = new SpecGenerator(SEED);
        for (int i = 1; i <= OTHERS; i++) {
            for (String kind : List.of("secrets", "configs")) {
                post("/" + kind + "/create", specs.next(kind, i));
                record(kind + i, get(manager, "/" + kind + "/" + kind + i).required("Spec"));
            }
            post("/networks/create", specs.next("networks", i));
            readNetwork("networks" + i);
        }
        for (int i = 1; i <= SERVICES; i++) {
            String path = "/services/services" + i;
            post("/services/create", specs.next("services", i));
            record("services" + i, get(manager, path).required("Spec"));
            String update = specs.next("services", i);
            update("services" + i + " updated", path, "", update);
            update("services" + i + " rolled back", path, "&rollback=previous", update);
        }
        record(
                "manager IDs",
                JSON.valueToTree(get(worker, "/info")
                        .at("/Swarm/RemoteManagers")
                        .findValues("NodeID")
                        .get(0)));
    }

    private void update(String step, String path, String query, String spec) {
        // The allocator also changes the version.
        eventually(step, () -> {
            post(path + "/update?version=" + get(manager, path).at("/Version/Index") + query, spec);
            return true;
        });
        record(step, get(manager, path).required("Spec"));
    }

    /** A node has a network only while a task uses the network. */
    private void readNetwork(String name) {
        String path = "/networks/" + name;
        eventually(
                name + " is allocated",
                () -> get(manager, path).path("Driver").asText().equals("overlay"));
        post("/services/create", """
                {"Name": "%s", "Mode": {"Global": {}}, "EndpointSpec": {"Mode": "dnsrr"},
                 "TaskTemplate": {"ContainerSpec": {"Image": "web:v1"}, "Networks": [{"Target": "%1$s"}]}}
                """.formatted(name));
        for (VirtualHost host : List.of(manager, worker)) {
            eventually(
                    name + " has three peers on " + host,
                    () -> get(host, path).path("Peers").size() == 3);
            record(name + " on " + host, get(host, path).without(List.of("Containers", "Peers")));
        }
    }

    private void record(String step, JsonNode json) {
        transcript.add(step, JsonFlattener.lines(json.toString()));
    }

    private ObjectNode get(VirtualHost host, String path) {
        try {
            return (ObjectNode) JSON.readTree(curl(host, path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void post(String path, String body) {
        curl(manager, path, "-H", "Content-Type: application/json", "-d", body);
    }

    private String curl(VirtualHost host, String path, String... options) {
        return host.run(Stream.concat(
                                Stream.of(
                                        "curl",
                                        "-s",
                                        "--fail-with-body",
                                        "--unix-socket",
                                        socket.apply(host),
                                        "http://localhost/v1.51" + path),
                                Stream.of(options))
                        .toArray(String[]::new))
                .expectSuccess();
    }
}
