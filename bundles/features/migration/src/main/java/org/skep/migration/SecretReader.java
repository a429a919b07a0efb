package org.skep.migration;

import static org.skep.migration.EngineJson.flag;
import static org.skep.migration.EngineJson.text;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;

/**
 * Reads swarm mode's secrets, which its API does not return, through a temporary service on this node. The service's
 * image is empty and its programs are the host's, so no registry is needed. The data is never written to a disk.
 */
record SecretReader(MigrationContext context) {
    /** The name of the temporary service and of its image. */
    static final String NAME = "skep-migrate-secrets";

    private static final int EMPTY_TAR_BYTES = 10_240;
    private static final int STDOUT = 1;
    private static final int FRAME_HEADER_BYTES = 8;
    private static final int OWNER_READ = 0400;
    private static final List<String> HOST_DIRECTORIES = List.of("/usr", "/bin", "/lib", "/lib64");

    /** Returns the data by secret ID. */
    Map<String, ByteString> read(String nodeId, List<JsonValue> secrets) throws InterruptedException {
        // An earlier run may have been killed.
        cleanUp();
        Map<String, ByteString> data = new HashMap<>();
        if (secrets.isEmpty()) {
            return data;
        }
        try {
            String container = start(nodeId, secrets);
            for (JsonValue secret : secrets) {
                data.put(text(secret, "ID"), readSecret(container, secret));
            }
            return data;
        } finally {
            cleanUp();
        }
    }

    private void cleanUp() throws InterruptedException {
        context.swarmMode().delete("/services/" + NAME);
        // The engine refuses to remove the image until swarm mode has removed the container.
        context.poller().retry("remove image " + NAME, () -> context.swarmMode().delete("/images/" + NAME));
    }

    /** Returns the ID of the running container. */
    private String start(String nodeId, List<JsonValue> secrets) throws InterruptedException {
        SwarmModeClient client = context.swarmMode();
        client.request("POST", "/images/create?fromSrc=-&tag=latest&repo=" + NAME, new byte[EMPTY_TAR_BYTES]);
        // Swarm mode does not try to pull an image that is named by its ID.
        String image = text(client.get("/images/" + NAME + "/json"), "Id");
        String serviceId = text(JsonReader.read(client.post("/services/create", spec(image, nodeId, secrets))), "ID");
        String label = "com.docker.swarm.service.id=" + serviceId;
        context.poller().await("start the task that reads the secrets", Poller.REQUEST_TIMEOUT, () -> {
            if (!client.filtered("/containers/json", "label", label).isEmpty()) {
                return List.of();
            }
            return List.of(client.tasks(serviceId).stream()
                    .map(task -> ("the task's state is " + task.state() + " " + task.error()).strip())
                    .findFirst()
                    .orElse("the service has no task"));
        });
        return client.filtered("/containers/json", "label", label).stream()
                .map(container -> text(container, "Id"))
                .findFirst()
                .orElseThrow(
                        () -> SkepException.state("MIGRATION_FAILED", "the task that reads the secrets has ended", ""));
    }

    private static Map<String, Object> spec(String image, String nodeId, List<JsonValue> secrets) {
        Map<String, Object> container = new LinkedHashMap<>();
        container.put("Image", image);
        container.put("Command", List.of("sleep", "600"));
        container.put("ReadOnly", true);
        container.put("CapabilityDrop", List.of("ALL"));
        // SELinux does not let a confined container run the host's programs.
        container.put("Privileges", Map.of("SELinuxContext", Map.of("Disable", true)));
        container.put("StopSignal", "SIGKILL");
        container.put(
                "Mounts",
                HOST_DIRECTORIES.stream()
                        .filter(directory -> Files.exists(Path.of(directory)))
                        .map(directory ->
                                Map.of("Type", "bind", "Source", directory, "Target", directory, "ReadOnly", true))
                        .toList());
        container.put(
                "Secrets",
                secrets.stream()
                        .map(secret -> Map.of(
                                "SecretID",
                                text(secret, "ID"),
                                "SecretName",
                                text(secret, "Spec.Name"),
                                "File",
                                Map.of("Name", text(secret, "ID"), "UID", "0", "GID", "0", "Mode", OWNER_READ)))
                        .toList());
        return Map.of(
                "Name",
                NAME,
                "TaskTemplate",
                Map.of(
                        "ContainerSpec",
                        container,
                        "LogDriver",
                        Map.of("Name", "none"),
                        "RestartPolicy",
                        Map.of("Condition", "none"),
                        "Placement",
                        Map.of("Constraints", List.of("node.id==" + nodeId))));
    }

    /** Uses exec, because the engine's archive endpoint returns an empty file for a secret. */
    private ByteString readSecret(String container, JsonValue secret) throws InterruptedException {
        SwarmModeClient client = context.swarmMode();
        Map<String, Object> command =
                Map.of("AttachStdout", true, "Cmd", List.of("cat", "/run/secrets/" + text(secret, "ID")));
        String exec = text(JsonReader.read(client.post("/containers/" + container + "/exec", command)), "Id");
        ByteString data = stdout(client.post("/exec/" + exec + "/start", Map.of("Detach", false, "Tty", false)));
        context.poller().await("read secret " + text(secret, "Spec.Name"), Poller.REQUEST_TIMEOUT, () -> {
            JsonValue status = client.get("/exec/" + exec + "/json");
            boolean succeeded = !flag(status, "Running")
                    && status.get("ExitCode").filter(JsonValue::isEmpty).isPresent();
            return succeeded && !data.isEmpty() ? List.of() : List.of("cat failed in the temporary task");
        });
        return data;
    }

    /** Decodes the engine's multiplexed stream. Each frame has a stream number, three zero bytes and a length. */
    private static ByteString stdout(byte[] stream) {
        ByteString data = ByteString.EMPTY;
        ByteBuffer frames = ByteBuffer.wrap(stream);
        while (frames.hasRemaining()) {
            int start = frames.position();
            int length = frames.remaining() < FRAME_HEADER_BYTES ? -1 : frames.getInt(start + Integer.BYTES);
            if (length < 0 || length > frames.remaining() - FRAME_HEADER_BYTES) {
                throw SkepException.state("MIGRATION_FAILED", "the Docker Engine sent a truncated secret", "try again");
            }
            if (frames.get(start) == STDOUT) {
                data = data.concat(ByteString.copyFrom(stream, start + FRAME_HEADER_BYTES, length));
            }
            frames.position(start + FRAME_HEADER_BYTES + length);
        }
        return data;
    }
}
