package org.skep.itests;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.skep.api.testing.FreePort;
import org.skep.itests.ProcessRunner.Result;

/** A local image registry that requires a password. */
final class LocalRegistry implements AutoCloseable {

    /** A password of the user alice, with its htpasswd hash. */
    enum Password {
        FIRST("first;&pass", "$2y$05$jvbjyBGedgVjLeWzL9ePV.JuvKLPzMDrQZJEbGnvza94xMM2h3H0q"),
        SECOND("second;&pass", "$2y$05$MdU2iujRXDFxawTNlnfIaeYNJ8MYZg73sA/Jl6zkb470srwH2j5J2");

        final String text;
        private final String hash;

        Password(String text, String hash) {
            this.text = text;
            this.hash = hash;
        }
    }

    private static final String CONFIGURATION = """
            version: 0.1
            storage: {filesystem: {rootdirectory: %1$s/data}}
            http: {addr: "127.0.0.1:%2$d"}
            auth: {htpasswd: {realm: skep, path: %1$s/users}}
            """;

    private final Path directory;
    private final int port = FreePort.next();
    private Process process;

    private LocalRegistry(Path directory) {
        this.directory = directory;
    }

    static LocalRegistry start(Path directory, Password password) throws IOException {
        LocalRegistry registry = new LocalRegistry(directory);
        registry.run(password);
        return registry;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    private void run(Password password) throws IOException {
        Path configuration = Files.writeString(
                Files.createDirectories(directory).resolve("config.yml"), CONFIGURATION.formatted(directory, port));
        Files.writeString(directory.resolve("users"), "alice:" + password.hash + "\n");
        process = new ProcessBuilder("docker-registry", "serve", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        await("the registry listens")
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() -> {
                    new Socket(InetAddress.getLoopbackAddress(), port).close();
                    return true;
                });
    }

    /** Changes the password. The registry then rejects the previous password. */
    void changePassword(Password password) throws IOException {
        stop();
        run(password);
    }

    /** Pushes a local image to the registry, removes the new tag from the local engine, and returns that tag. */
    String push(String image, Password password) throws IOException {
        return push(image, image, password);
    }

    /** Pushes a local image under another name. */
    String push(String image, String target, Password password) throws IOException {
        String login = Base64.getEncoder().encodeToString(("alice:" + password.text).getBytes(StandardCharsets.UTF_8));
        Files.writeString(
                directory.resolve("config.json"),
                "{\"auths\": {\"%s\": {\"auth\": \"%s\"}}}".formatted(address(), login));
        String name = address() + "/team/" + target;
        docker("tag", image, name).expectSuccess();
        docker("push", name).expectSuccess();
        docker("rmi", name).expectSuccess();
        return name;
    }

    private Result docker(String... arguments) {
        List<String> command = new ArrayList<>(List.of("docker"));
        command.addAll(Arrays.asList(arguments));
        return ProcessRunner.run(command, new byte[0], Map.of("DOCKER_CONFIG", directory.toString()));
    }

    /** Also removes this registry's image tags from the local engine. */
    @Override
    public void close() {
        stop();
        docker("images", "--digests", "--format", "{{.Repository}}@{{.Digest}}", address() + "/team/web")
                .lines()
                .forEach(name -> docker("rmi", name));
    }

    private void stop() {
        process.destroy();
        process.onExit().join();
    }
}
