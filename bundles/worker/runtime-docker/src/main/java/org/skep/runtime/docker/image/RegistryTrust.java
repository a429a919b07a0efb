package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.network.Cidr;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.runtime.SwarmRegistry;
import org.skep.runtime.docker.client.EngineGateway;

/**
 * Logs in to the node's registry in a way that the engine accepts. Since version 29.10, an engine with the setting
 * {@code insecure-registries} requires TLS on loopback too. Such an engine reads a registry's CA for each transfer.
 *
 * @param directory the engine's directory for the certificates of registries
 */
public record RegistryTrust(EngineGateway engine, Path directory) {

    public static final Path CERTS_DIRECTORY = Path.of("/etc/docker/certs.d");
    public static final String REMEDY =
            "add 127.0.0.0/8 to insecure-registries in the engine's daemon.json, and reload the engine";

    private static final Cidr LOOPBACK = Cidr.parseIpv4("127.0.0.1").orElseThrow();
    private static final String FILE = "skep.crt";

    public static boolean exemptsLoopback(JsonNode info) {
        return info.at("/RegistryConfig/InsecureRegistryCIDRs")
                .valueStream()
                .flatMap(range -> Cidr.parse(range.asText()).stream())
                .anyMatch(LOOPBACK::overlaps);
    }

    SwarmRegistry.Login login(SwarmRegistry registry) throws InterruptedException {
        if (exemptsLoopback(engine.call(_ -> engine.raw().get("/info", Map.of())))) {
            return registry.login();
        }
        SwarmRegistry.Login login = registry.tlsLogin();
        try {
            trust(login.credentials().server(), registry.caCertificate());
            return login;
        } catch (IOException e) {
            login.close();
            throw SkepException.resource(
                    RuntimeDriver.IMAGE_UNAVAILABLE,
                    "the engine requires TLS for the images of " + SwarmImageName.HOST + ", and skepd cannot write to "
                            + directory + ": " + IoReasons.of(e),
                    REMEDY,
                    e);
        }
    }

    /** The port changes with each start of the daemon, so the directories of this node's earlier ports are deleted. */
    void trust(String server, String caCertificate) throws IOException {
        Path current = directory.resolve(server);
        if (holds(current, caCertificate)) {
            return;
        }
        DurableFile.write(
                Files.createDirectories(current).resolve(FILE), caCertificate.getBytes(StandardCharsets.US_ASCII));
        try (DirectoryStream<Path> others = Files.newDirectoryStream(directory, LOOPBACK.hostAddress() + ":*")) {
            for (Path other : others) {
                if (!other.equals(current)
                        && holds(other, caCertificate)
                        && Files.deleteIfExists(other.resolve(FILE))) {
                    // This fails if a user has added files, which then stay.
                    other.toFile().delete();
                }
            }
        }
    }

    private static boolean holds(Path server, String caCertificate) throws IOException {
        return Files.exists(server.resolve(FILE))
                && Files.readString(server.resolve(FILE)).equals(caCertificate);
    }
}
