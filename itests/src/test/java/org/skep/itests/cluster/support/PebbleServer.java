package org.skep.itests.cluster.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;

/** Pebble, an ACME server for tests, on a virtual host. Pebble resolves names with the host's {@code /etc/hosts}. */
public final class PebbleServer implements AutoCloseable {

    private final VirtualHost host;
    private final Path certificate;
    private final BackgroundProcess process;

    /** @param options further arguments of Pebble, such as {@code -dnsserver} */
    public PebbleServer(VirtualHost host, String... options) throws IOException {
        this.host = host;
        certificate = host.home().resolve("pebble.crt");
        Path key = host.home().resolve("pebble.key");
        String createCertificate = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
                + " -subj /CN=pebble -addext subjectAltName=IP:127.0.0.1 -keyout \"$0\" -out \"$1\"";
        host.run("sh", "-c", createCertificate, key.toString(), certificate.toString())
                .expectSuccess();
        String settings = """
                {"pebble": {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
                            "httpPort": 80, "tlsPort": 443, "certificate": "%s", "privateKey": "%s"}}
                """.formatted(certificate, key);
        Path config = Files.writeString(host.home().resolve("pebble.json"), settings);
        String log = host.home().resolve("pebble.log").toString();
        String start = "PEBBLE_VA_NOSLEEP=1 exec pebble -config \"$0\" " + String.join(" ", options) + " >\"$1\" 2>&1";
        List<String> command = List.of("sh", "-c", start, config.toString(), log);
        process = BackgroundProcess.start(host.command(BackgroundProcess.killedOnEof(command)));
    }

    /** Returns the URL of the directory, which only the host itself can reach. */
    public String directory() {
        return "https://127.0.0.1:14000/dir";
    }

    /** Returns the self-signed certificate of Pebble's own endpoints. */
    public String serverCertificate() throws IOException {
        return Files.readString(certificate);
    }

    /** Waits until Pebble responds, and saves the root of the certificates that Pebble issues. */
    public Path saveRoot() {
        Path root = host.home().resolve("pebble-root.pem");
        String fetch = "curl -sSf --noproxy '*' --cacert \"$0\" -o /dev/null \"$2\" -o \"$1\" \"$3\" --fail-early";
        SwarmFixture.eventually("Pebble responds", () -> {
            String rootUrl = "https://127.0.0.1:15000/roots/0";
            host.run("sh", "-c", fetch, certificate.toString(), root.toString(), directory(), rootUrl)
                    .expectSuccess();
            return true;
        });
        return root;
    }

    @Override
    public void close() {
        process.close();
    }
}
