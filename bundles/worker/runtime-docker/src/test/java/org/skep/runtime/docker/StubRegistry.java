package org.skep.runtime.docker;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** A local registry with one image, {@code one:1}, which contains one file. It can require authentication. */
public final class StubRegistry implements AutoCloseable {

    private static final int TLS = 0x16;
    private static final byte[] NONE = "{\"errors\":[{\"code\":\"MANIFEST_UNKNOWN\",\"message\":\"manifest unknown\"}]}"
            .getBytes(StandardCharsets.UTF_8);
    private static final String MANIFEST = "application/vnd.docker.distribution.manifest.v2+json";

    private final ServerSocket server;
    private final Map<String, byte[]> blobs = new HashMap<>();
    private final byte[] manifest;
    private final AtomicInteger requests = new AtomicInteger();

    private final String requiredAuth;

    /** Creates a registry without authentication. */
    public StubRegistry() throws IOException {
        this("");
    }

    /** @param login the required {@code USER:PASSWORD}; empty for no authentication */
    public StubRegistry(String login) throws IOException {
        requiredAuth = login.isEmpty()
                ? ""
                : "Authorization: Basic "
                        + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.US_ASCII));
        byte[] tar = layer();
        byte[] layer = gzip(tar);
        byte[] config = ("{\"architecture\":\"amd64\",\"os\":\"linux\",\"config\":{\"Cmd\":[\"/file\"]},"
                        + "\"rootfs\":{\"type\":\"layers\",\"diff_ids\":[\"" + digest(tar) + "\"]}}")
                .getBytes(StandardCharsets.UTF_8);
        manifest = ("{\"schemaVersion\":2,\"mediaType\":\"" + MANIFEST + "\",\"config\":"
                        + blob("application/vnd.docker.container.image.v1+json", config) + ",\"layers\":["
                        + blob("application/vnd.docker.image.rootfs.diff.tar.gzip", layer) + "]}")
                .getBytes(StandardCharsets.UTF_8);
        blobs.put("", "{}".getBytes(StandardCharsets.UTF_8));
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread thread = new Thread(this::accept, "registry");
        thread.setDaemon(true);
        thread.start();
    }

    public int requests() {
        return requests.get();
    }

    public String host() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** The digest of the registry's image. */
    public String digest() {
        return digest(manifest);
    }

    public String image() {
        return "127.0.0.1:" + server.getLocalPort() + "/one:1";
    }

    public String missing() {
        return "127.0.0.1:" + server.getLocalPort() + "/none:1";
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private void accept() {
        while (!server.isClosed()) {
            try (Socket connection = server.accept()) {
                respond(connection);
            } catch (IOException e) {
                // The engine closed the connection, or the test has ended.
            }
        }
    }

    private void respond(Socket connection) throws IOException {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.ISO_8859_1));
        in.mark(1);
        if (in.read() == TLS) {
            // Engines try TLS first. A plain HTTP response makes them retry without it.
            connection
                    .getOutputStream()
                    .write("HTTP/1.0 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            return;
        }
        in.reset();
        String[] request = in.readLine().split(" ");
        boolean known = requiredAuth.isEmpty();
        for (String header = in.readLine(); !header.isEmpty(); header = in.readLine()) {
            known |= header.equalsIgnoreCase(requiredAuth);
        }
        if (!known) {
            refuse(connection.getOutputStream());
            return;
        }
        requests.incrementAndGet();
        String path = request[1];
        byte[] body = path.matches("/v2/(.+/)?one/manifests/.*") ? manifest : blobs.get(path.replaceFirst(".*/", ""));
        String status = body == null ? "404 Not Found" : "200 OK";
        String type = body == manifest ? MANIFEST : "application/json";
        byte[] content = body == null ? NONE : body;
        OutputStream out = connection.getOutputStream();
        out.write(("HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Type: " + type
                        + "\r\nDocker-Content-Digest: " + digest(content) + "\r\nContent-Length: " + content.length
                        + "\r\n\r\n")
                .getBytes(StandardCharsets.ISO_8859_1));
        if (!request[0].equals("HEAD")) {
            out.write(content);
        }
        out.flush();
    }

    private static void refuse(OutputStream out) throws IOException {
        String reason = "{\"errors\":[{\"code\":\"UNAUTHORIZED\",\"message\":\"who are you\"}]}";
        out.write(("HTTP/1.1 401 Unauthorized\r\nConnection: close\r\nWWW-Authenticate: Basic realm=\"test\"\r\n"
                        + "Content-Type: application/json\r\nContent-Length: " + reason.length() + "\r\n\r\n" + reason)
                .getBytes(StandardCharsets.ISO_8859_1));
        out.flush();
    }

    private String blob(String type, byte[] content) {
        blobs.put(digest(content), content);
        return "{\"mediaType\":\"" + type + "\",\"size\":" + content.length + ",\"digest\":\"" + digest(content)
                + "\"}";
    }

    private static byte[] layer() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
            TarArchiveEntry entry = new TarArchiveEntry("file");
            entry.setSize(0);
            tar.putArchiveEntry(entry);
            tar.closeArchiveEntry();
        }
        return bytes.toByteArray();
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(bytes)) {
            zip.write(content);
        }
        return bytes.toByteArray();
    }

    private static String digest(byte[] content) {
        try {
            return "sha256:"
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
