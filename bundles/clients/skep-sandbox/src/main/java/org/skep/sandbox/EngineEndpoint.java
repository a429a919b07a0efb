package org.skep.sandbox;

import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.core.LocalDirectorySSLConfig;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * The API of the user's engine.
 *
 * @param host {@code unix:///PATH} or {@code tcp://HOST:PORT}
 * @param certificates the directory with the files for TLS, or empty
 */
record EngineEndpoint(String host, String certificates) {

    private static final String UNIX = "unix://";
    private static final Pattern TCP = Pattern.compile("(?:tcp://)?([\\w.-]+|\\[[\\p{XDigit}:]+])(?::(\\d{1,5}))?/?");

    static EngineEndpoint of(String host, String certificates) throws SandboxException {
        if (host.startsWith(UNIX + "/")) {
            return new EngineEndpoint(host, "");
        }
        Matcher tcp = TCP.matcher(host);
        if (!tcp.matches() || (tcp.group(2) == null && !host.startsWith("tcp://"))) {
            throw new SandboxException("cannot use the engine " + host
                    + ": set DOCKER_HOST to a unix:// or tcp:// address, or change the Docker context");
        }
        String port = Optional.ofNullable(tcp.group(2)).orElse(certificates.isEmpty() ? "2375" : "2376");
        return new EngineEndpoint("tcp://" + tcp.group(1) + ":" + port, certificates);
    }

    /** An engine with a socket on this machine also publishes its ports there, even from a virtual machine. */
    boolean isLocal() {
        return host.startsWith(UNIX);
    }

    URI uri() {
        return URI.create(host.replace(" ", "%20"));
    }

    Optional<SSLContext> tls() throws SandboxException {
        if (certificates.isEmpty()) {
            return Optional.empty();
        }
        String failure = "cannot use the certificates in " + certificates + ": ";
        try {
            return Optional.of(Optional.ofNullable(new LocalDirectorySSLConfig(certificates).getSSLContext())
                    .orElseThrow(() -> new SandboxException(failure + "TLS requires ca.pem, cert.pem and key.pem")));
        } catch (DockerClientException e) {
            throw new SandboxException(failure + e.getMessage(), e);
        }
    }
}
