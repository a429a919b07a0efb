package org.skep.itests;

import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.testing.FreePort;
import org.skep.git.testing.GitHttpsServer;
import org.skep.git.testing.GitRepository;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.differential.JsonFlattener;

/** A node with the process runtime, and the files and the servers that the steps of a {@link Contract} use. */
final class ContractNode implements AutoCloseable {

    private static final Pattern REQUEST = Pattern.compile("(GET|POST|DELETE) (\\S+) ?(.*)", Pattern.DOTALL);
    private static final Pattern BATCH = Pattern.compile("batch (.*?)\n(.*)", Pattern.DOTALL);
    private static final Pattern VERSION = Pattern.compile("\"Index\": ?(\\d+)");
    private static final Pattern MACHINE_READABLE =
            Pattern.compile(" (-q|--quiet|--format|--raw)\\b| inspect |^echo [^|]*$");

    private final Path directory = Distribution.workDirectory("contract");
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final GitHttpsServer gitServer;
    private final SkepNode node;
    private final Map<String, String> placeholders;

    /** The component of the plug-in that the steps install. */
    public static final class EmptyComponent {}

    ContractNode(Distribution distribution) throws IOException, GeneralSecurityException {
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        ProcessRunner.run(
                        List.of("sh", "-e", Contract.DIRECTORY.resolve("files").toString(), directory.toString()))
                .expectSuccess();
        GitRepository repository = new GitRepository(directory.resolve("site"));
        repository.commit("compose.yaml", "services: {app: {image: app, network_mode: host, deploy: {replicas: 0}}}");
        gitServer = new GitHttpsServer(repository, directory);
        placeholders = Map.of(
                "@DIR@", directory.toString(),
                "@SERVER@", "127.0.0.1:" + server.getAddress().getPort(),
                "@GIT@", gitServer.url(),
                "@GIT_CA@", gitServer.certificate().toString(),
                "@GIT_TOKEN@", GitHttpsServer.TOKEN,
                "@MANAGER@", "127.0.0.1:" + FreePort.next(),
                "@HTTP@", Integer.toString(FreePort.next()),
                "@HTTPS@", Integer.toString(FreePort.next()));
        for (int version = 1; version <= 2; version++) {
            String component = "<component name='empty' immediate='true'><implementation class='%s'/></component>";
            new ComponentJar(
                            "org.example.empty",
                            version,
                            "org.osgi.framework",
                            EmptyComponent.class,
                            component.formatted(EmptyComponent.class.getName()))
                    .write(directory.resolve("empty-" + version + ".jar"));
        }
        node = new SkepNode(
                distribution,
                directory.resolve("state"),
                "--runtime=process",
                "--hostname=one",
                "--docker-host=unix://" + directory.resolve("no-engine.sock"),
                "--ui-addr=127.0.0.1:" + FreePort.next());
        node.start();
    }

    /** Returns the status, and two lines for each field of the output: one with the value, and one with the type. */
    Set<String> run(String step) {
        String input = step;
        for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
            input = input.replace(placeholder.getKey(), placeholder.getValue());
        }
        if (input.equals("certificate ls")) {
            // The leader issues the certificate of a route in the background, and the next steps use that certificate.
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> node.skep("certificate", "ca").status() == 0
                            && node.skep("certificate", "ls").out().contains("shop.test"));
        }
        Matcher request = REQUEST.matcher(input);
        if (request.matches()) {
            List<String> response = send(request.group(1), withVersion(request.group(2)), request.group(3));
            String status = response.removeLast();
            return describe(status, status.startsWith("2") ? response : List.of());
        }
        Matcher batch = BATCH.matcher(input);
        Result result = batch.matches()
                ? node.skepWithInput(batch.group(2) + "\n", (batch.group(1) + " -f -").split(" "))
                : node.skepWithInput(input + "\n", "-f", "-");
        return describe(
                Integer.toString(result.status()),
                MACHINE_READABLE.matcher(step).find() && !step.startsWith("batch --check")
                        ? result.lines()
                        : List.of());
    }

    /** An update requires the object's current version. */
    private String withVersion(String path) {
        if (!path.contains("@VERSION@")) {
            return path;
        }
        Matcher version = VERSION.matcher(String.join("", send("GET", path.replaceFirst("/update.*", ""), "")));
        return path.replace("@VERSION@", version.find() ? version.group(1) : "0");
    }

    /** Returns the lines of the body, followed by the status. */
    private List<String> send(String method, String path, String body) {
        List<String> command = new ArrayList<>(List.of("curl", "-gsS", "-X", method, "-w", "\n%{http_code}"));
        command.addAll(List.of("--unix-socket", node.stateDir() + "/docker.sock", "http://skep" + path));
        if (!body.isEmpty()) {
            command.addAll(List.of("--json", "@-"));
        }
        return new ArrayList<>(ProcessRunner.run(command, body.getBytes(StandardCharsets.UTF_8), Map.of())
                .expect(0)
                .lines());
    }

    private static Set<String> describe(String status, List<String> output) {
        Set<String> results = new LinkedHashSet<>(List.of("status " + status));
        String text = String.join("\n", output).strip();
        // The output is one JSON document, or has a document or a text on each line.
        for (String part :
                text.matches("(?s)[\\[{]\n.*") ? List.of(text) : text.lines().toList()) {
            for (String field :
                    part.matches("(?s)\\{.*}|\\[.*]") ? JsonFlattener.lines(part) : List.of("line = \"" + part + '"')) {
                results.add(field);
                results.add(withType(field));
            }
        }
        return results;
    }

    static String withType(String field) {
        return field.replaceFirst(" = \".*", " is text")
                .replaceFirst(" = [-\\dN].*", " is a number")
                .replaceFirst(" = (true|false)$", " is a boolean");
    }

    @Override
    public void close() {
        server.stop(0);
        gitServer.close();
        node.close();
    }
}
