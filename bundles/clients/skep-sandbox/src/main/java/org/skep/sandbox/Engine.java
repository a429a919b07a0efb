package org.skep.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.core.RemoteApiVersion;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/** The client of the user's engine. Connects on first use. */
final class Engine {

    /** Engine 28.5, the newest that the sandbox is tested with. */
    private static final RemoteApiVersion MAX_VERSION = RemoteApiVersion.create(1, 51);

    private final EngineEndpoint endpoint;
    private final Timeout timeout;
    private DockerHttpClient transport;
    private DockerClient client;
    private RemoteApiVersion version;

    interface Request<T> {
        T send(DockerClient client) throws IOException, InterruptedException;
    }

    Engine(EngineEndpoint endpoint, Timeout timeout) {
        this.endpoint = endpoint;
        this.timeout = timeout;
    }

    EngineEndpoint endpoint() {
        return endpoint;
    }

    /** @param operation completes "cannot" in an error */
    <T> T call(String operation, Request<T> request) throws IOException, InterruptedException {
        return call(operation, timeout, request);
    }

    <T> T call(String operation, Timeout limit, Request<T> request) throws IOException, InterruptedException {
        return limit.call("the engine responds to the request to " + operation, () -> {
            try {
                return request.send(client());
            } catch (RuntimeException e) {
                throw new SandboxException("cannot " + operation + ": " + reason(e), e);
            }
        });
    }

    private String reason(RuntimeException error) {
        if (error instanceof DockerException) {
            return error.getMessage()
                    .strip()
                    .replaceFirst("(?s)^Status \\d+: (?:\\{\"message\":\"(.*)\"}$)?", "$1")
                    .replace("\\\"", "\"");
        }
        return error.getCause() instanceof IOException cause
                ? "no connection to the engine at " + endpoint.host() + ": " + cause.getMessage()
                : String.valueOf(error.getMessage());
    }

    synchronized String versionPath() {
        return "/" + version.asWebPathPart();
    }

    private synchronized DockerClient client() throws SandboxException {
        if (client == null) {
            Optional<SSLContext> tls = endpoint.tls();
            transport = new ApacheDockerHttpClient.Builder()
                    .dockerHost(endpoint.uri())
                    // Without a context, the library would load the system's trust store for a local socket too.
                    .sslConfig(endpoint.isLocal() ? () -> SSLContext.getInstance("TLS") : () -> tls.orElse(null))
                    .build();
            version = negotiate();
            // The default builder would read the user's variables and files again, and rejects some valid files.
            client = DockerClientImpl.getInstance(
                    new DefaultDockerClientConfig.Builder()
                            .withDockerHost(endpoint.uri().toString())
                            .withApiVersion(version)
                            .build(),
                    transport);
        }
        return client;
    }

    private RemoteApiVersion negotiate() throws SandboxException {
        try (DockerHttpClient.Response response = get("/_ping")) {
            String reported = response.getHeaders().entrySet().stream()
                    .filter(header -> header.getKey().equalsIgnoreCase("Api-Version"))
                    .map(header -> header.getValue().getFirst())
                    .findFirst()
                    .orElseThrow(() ->
                            new SandboxException(endpoint.host() + " responds with status " + response.getStatusCode()
                                    + ", but not as an engine: check DOCKER_HOST and DOCKER_TLS_VERIFY"));
            RemoteApiVersion newest = RemoteApiVersion.parseConfigWithDefault(reported);
            return newest.isGreater(MAX_VERSION) ? MAX_VERSION : newest;
        }
    }

    /** Runs a program in a container, and returns the output. The program's own message becomes the error. */
    String exec(String operation, String container, List<String> variables, List<String> command)
            throws IOException, InterruptedException {
        return call(operation, docker -> {
            String id = docker.execCreateCmd(container)
                    .withCmd(command.toArray(String[]::new))
                    .withEnv(variables)
                    .withAttachStdout(true)
                    .withAttachStderr(true)
                    .exec()
                    .getId();
            Output output = docker.execStartCmd(id).exec(new Output(/* merged= */ false));
            output.awaitCompletion();
            Long status = docker.inspectExecCmd(id).exec().getExitCodeLong();
            if (status == null || status != 0) {
                String message = output.errors.toString(UTF_8).strip();
                throw new SandboxException(
                        "cannot " + operation + ": " + (message.isEmpty() ? "exit status " + status : message));
            }
            return output.text.toString(UTF_8);
        });
    }

    /** Saves images to a file. docker-java's own command requires a tag, and so accepts no ID or digest. */
    void save(List<String> images, Path file) throws IOException, InterruptedException {
        String query = images.stream()
                .map(image -> "names=" + URLEncoder.encode(image, UTF_8))
                .collect(Collectors.joining("&"));
        call("save the images", Timeout.NONE, _ -> {
            try (DockerHttpClient.Response response = get(versionPath() + "/images/get?" + query)) {
                if (response.getStatusCode() != HttpURLConnection.HTTP_OK) {
                    throw new DockerException(
                            new String(response.getBody().readAllBytes(), UTF_8), response.getStatusCode());
                }
                return Files.copy(response.getBody(), file);
            }
        });
    }

    private synchronized DockerHttpClient.Response get(String path) {
        return transport.execute(DockerHttpClient.Request.builder()
                .method(DockerHttpClient.Request.Method.GET)
                .path(path)
                .build());
    }

    /** Returns the output of all runs of a container. */
    String logs(String container) throws IOException, InterruptedException {
        return call("read the output of " + container, docker -> {
            Output output = new Output(/* merged= */ true);
            docker.logContainerCmd(container)
                    .withStdOut(true)
                    .withStdErr(true)
                    .exec(output)
                    .awaitCompletion();
            return output.text.toString(UTF_8);
        });
    }

    List<Container> containers(String label) throws IOException, InterruptedException {
        return call(
                "list the containers",
                docker -> docker.listContainersCmd()
                        .withShowAll(true)
                        .withLabelFilter(List.of(label))
                        .exec());
    }

    void removeContainers(String label) throws IOException, InterruptedException {
        for (Container container : containers(label)) {
            removeContainer(container.getId());
        }
    }

    /** Also waits for a removal that another client has started. */
    void removeContainer(String container) throws IOException, InterruptedException {
        timeout.await(
                "the engine has removed the container " + container,
                () -> call("remove the container " + container, docker -> {
                    try {
                        docker.removeContainerCmd(container)
                                .withForce(true)
                                .withRemoveVolumes(true)
                                .exec();
                        return true;
                    } catch (NotFoundException _) {
                        return true;
                    } catch (ConflictException _) {
                        return false;
                    }
                }));
    }

    private static final class Output extends ResultCallback.Adapter<Frame> {

        private final ByteArrayOutputStream text = new ByteArrayOutputStream();
        private final ByteArrayOutputStream errors;

        Output(boolean merged) {
            errors = merged ? text : new ByteArrayOutputStream();
        }

        @Override
        public void onNext(Frame frame) {
            (frame.getStreamType() == StreamType.STDERR ? errors : text).writeBytes(frame.getPayload());
        }
    }
}
