package org.skep.git.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Serves one repository with {@code git http-backend} over HTTPS on loopback, to clients with the {@link #TOKEN}. */
public final class GitHttpsServer implements AutoCloseable {

    public static final String TOKEN = "token-4f1c9a";

    private static final String PATH = "/shop.git";
    private static final String KEY_STORE_PASSWORD = "password";

    private final Path repository;
    private final Path certificate;
    private final HttpsServer server;
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private volatile String redirect = "";
    private volatile boolean challenges = true;

    /** @param keys an existing directory for the server's key */
    public GitHttpsServer(GitRepository repository, Path keys) throws IOException, GeneralSecurityException {
        this.repository = repository.directory();
        certificate = keys.resolve("cert.pem");
        GitRepository.run(
                keys,
                "sh",
                "-c",
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem"
                        + " -subj /CN=git -addext subjectAltName=IP:127.0.0.1"
                        + " && openssl pkcs12 -export -in cert.pem -inkey key.pem -out key.p12 -passout pass:$0",
                KEY_STORE_PASSWORD);
        KeyManagerFactory key = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        char[] password = KEY_STORE_PASSWORD.toCharArray();
        key.init(KeyStore.getInstance(keys.resolve("key.p12").toFile(), password), password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(key.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext(PATH, this::handle);
        server.start();
    }

    public String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort() + PATH;
    }

    /** Returns the file for the secret of {@code --git-ca-secret}. */
    public Path certificate() {
        return certificate;
    }

    /** Returns the {@code Authorization} headers that the server has received. */
    public List<String> authorizations() {
        return List.copyOf(authorizations);
    }

    /** Redirects clients that have the token to another repository. */
    public void redirectTo(String url) {
        redirect = url;
    }

    /** Sends clients without the token to a sign-in page, as Azure DevOps does. */
    public void stopAskingForTheToken() {
        challenges = false;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Optional<String> authorization =
                    Optional.ofNullable(exchange.getRequestHeaders().getFirst("Authorization"));
            authorization.ifPresent(authorizations::add);
            boolean authorized = authorization
                    .map(header -> new String(
                            Base64.getDecoder().decode(header.replace("Basic ", "")), StandardCharsets.UTF_8))
                    .filter(credentials -> credentials.endsWith(":" + TOKEN))
                    .isPresent();
            if (!authorized && !challenges) {
                exchange.getResponseHeaders().add("Location", "/_signin");
                exchange.sendResponseHeaders(302, -1);
            } else if (!authorized) {
                exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=git");
                exchange.sendResponseHeaders(401, -1);
            } else if (!redirect.isEmpty()) {
                exchange.getResponseHeaders()
                        .add(
                                "Location",
                                redirect + exchange.getRequestURI().toString().substring(PATH.length()));
                exchange.sendResponseHeaders(302, -1);
            } else {
                runBackend(exchange);
            }
        }
    }

    private void runBackend(HttpExchange exchange) throws IOException {
        ProcessBuilder builder = GitRepository.process("git", "http-backend");
        Map<String, String> variables = builder.environment();
        variables.put("GIT_PROJECT_ROOT", repository.toString());
        variables.put("GIT_HTTP_EXPORT_ALL", "1");
        variables.put("REQUEST_METHOD", exchange.getRequestMethod());
        variables.put("PATH_INFO", "/.git" + exchange.getRequestURI().getPath().substring(PATH.length()));
        variables.put("QUERY_STRING", Objects.toString(exchange.getRequestURI().getQuery(), ""));
        Map.of(
                        "Content-Type",
                        "CONTENT_TYPE",
                        "Content-Encoding",
                        "HTTP_CONTENT_ENCODING",
                        "Git-Protocol",
                        "GIT_PROTOCOL")
                .forEach((header, name) -> variables.put(
                        name, Objects.toString(exchange.getRequestHeaders().getFirst(header), "")));
        Process backend = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (OutputStream in = backend.getOutputStream()) {
            exchange.getRequestBody().transferTo(in);
        }
        byte[] response = backend.getInputStream().readAllBytes();
        String head = new String(response, StandardCharsets.ISO_8859_1).split("\r\n\r\n", 2)[0];
        head.lines()
                .map(line -> line.split(": ", 2))
                .forEach(header -> exchange.getResponseHeaders().add(header[0], header[1]));
        String status = Objects.toString(exchange.getResponseHeaders().getFirst("Status"), "200");
        exchange.sendResponseHeaders(Integer.parseInt(status.substring(0, 3)), 0);
        exchange.getResponseBody().write(response, head.length() + 4, response.length - head.length() - 4);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
