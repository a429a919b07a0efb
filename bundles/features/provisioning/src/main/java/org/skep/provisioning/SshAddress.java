package org.skep.provisioning;

import java.net.URI;
import java.net.URISyntaxException;
import org.skep.api.SkepException;

/** The user, host and port of an SSH login. */
record SshAddress(String user, String host, int port) {

    private static final int DEFAULT_PORT = 22;

    /** @throws SkepException {@code INVALID_HOST}; the message never includes a password */
    static SshAddress parse(String text) {
        try {
            URI uri = new URI(text);
            String user = uri.getUserInfo() == null ? "root" : uri.getUserInfo();
            if (user.contains(":")) {
                throw invalid("an SSH address must not contain a password", "log in with a key: see --identity");
            }
            if ("ssh".equals(uri.getScheme())
                    && uri.getHost() != null
                    && uri.getPath().isEmpty()) {
                return new SshAddress(user, uri.getHost(), uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort());
            }
        } catch (URISyntaxException e) {
            // Reported below, like any other invalid address.
        }
        throw invalid("'" + text + "' is not a valid SSH address", "use ssh://root@HOST");
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_HOST", message, hint);
    }

    @Override
    public String toString() {
        return "ssh://" + user + "@" + host + (port == DEFAULT_PORT ? "" : ":" + port);
    }
}
