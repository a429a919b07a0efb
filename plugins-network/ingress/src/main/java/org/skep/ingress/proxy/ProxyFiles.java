package org.skep.ingress.proxy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;
import org.skep.api.file.DurableFile;
import org.skep.api.file.TmpfsLocations;
import org.skep.api.node.NodeConfig;
import org.skep.ingress.text.Texts;

/** The paths of HAProxy's files. HAProxy also uses the paths as the names of maps and certificates at its socket. */
record ProxyFiles(Path directory) {

    /** The name does not depend on the node's ID, so the daemon also finds a proxy from an earlier swarm. */
    static ProxyFiles of(NodeConfig config) {
        String id = Texts.digest(config.stateDir().toAbsolutePath().normalize().toString());
        return new ProxyFiles(TmpfsLocations.find().resolve("skep-ingress-" + id));
    }

    /** Creates the directory, which only the daemon's user may enter. */
    void create() throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        // The parent directory may be shared with other users.
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                || !Files.getAttribute(directory, "unix:uid").equals(daemonUid())) {
            throw new IOException(directory + " is owned by another user; remove it");
        }
    }

    static Integer daemonUid() throws IOException {
        return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    }

    Path config() {
        return directory.resolve("haproxy.cfg");
    }

    Path log() {
        return directory.resolve("haproxy.log");
    }

    Path script(String name) {
        return directory.resolve(name);
    }

    Path hostMap() {
        return directory.resolve("hosts.map");
    }

    Path routeMap() {
        return directory.resolve("routes.map");
    }

    Path map(RuleMap map) {
        return directory.resolve(map.fileName());
    }

    Path certificateList() {
        return directory.resolve("certificates.list");
    }

    Path certificates() {
        return directory.resolve("certificates");
    }

    Path certificate(String id) {
        return certificates().resolve(id + ".pem");
    }

    static String certificateId(Path file) {
        return file.getFileName().toString().replace(".pem", "");
    }

    /** HAProxy cannot remove the first certificate of a list, so the first certificate is one that no site uses. */
    Path placeholderCertificate() {
        return certificates().resolve("placeholder.pem");
    }

    /** Returns the secret that starts each of the proxy's log lines, so that other local programs cannot add lines. */
    String logToken() throws IOException {
        return secret("log-token");
    }

    /** Returns the key of {@link ClientSignature}. */
    String dashboardKey() throws IOException {
        return secret("dashboard-key");
    }

    private String secret(String name) throws IOException {
        Path file = directory.resolve(name);
        if (!Files.exists(file)) {
            DurableFile.write(file, UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
        }
        return Files.readString(file);
    }

    Path sourceAddress() {
        return directory.resolve("source-address");
    }
}
