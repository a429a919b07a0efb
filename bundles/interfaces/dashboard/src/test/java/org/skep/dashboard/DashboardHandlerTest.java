package org.skep.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.access.users.FileUsers;
import org.skep.access.users.Login;
import org.skep.access.users.NodeUsers;
import org.skep.access.users.UserKey;
import org.skep.api.command.Role;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardRoute;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.Panel;
import org.skep.api.node.NodeConfig;
import org.skep.control.plugin.PluginServices;
import org.skep.http.server.BlockingHttpServer;
import org.skep.overview.PluginPanels;
import org.skep.protocol.control.Content;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.visit.Lines;
import org.skep.shell.visit.Visitor;

/** Tests the dashboard's HTTP endpoints with authorized and unauthorized requests. */
class DashboardHandlerTest {

    static {
        // Otherwise HttpClient does not let the tests set the Host header.
        System.setProperty("jdk.httpclient.allowRestrictedHeaders", "host");
    }

    private static final String LAPTOP_KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFD2+7JQw29xA4tn4HrCW/dqTqC8Md0UZj5jJRpAkcH7";
    private static final String DESKTOP_KEY =
            "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFG9jbQqGTN0QTT3V5i0ZL0AIgw5yks3ouXl36nh1XAO";

    private final HttpClient client = HttpClient.newHttpClient();
    private final DashboardSessionStore sessions = new DashboardSessionStore();
    private final List<String> executedCommands = new ArrayList<>();
    private final List<String> origins = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final PluginServices<Panel> panels = new PluginServices<>(Duration.ofMinutes(1));
    private final PluginServices<DashboardSection> sections = new PluginServices<>(Duration.ofMinutes(1));
    private final AtomicReference<String> plan = new AtomicReference<>();
    private FileUsers users;
    private UserKey laptop;
    private DashboardListener listener;
    private InetSocketAddress address;

    @BeforeEach
    void open(@TempDir Path directory) {
        users = FileUsers.in(directory);
        users.add("alice", Role.OPERATOR);
        laptop = users.addKey("alice", LAPTOP_KEY);
        NodeConfig config = new NodeConfig(
                "1",
                directory,
                "alpha",
                new InetSocketAddress(0),
                NodeConfig.RuntimeChoice.PROCESS,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO,
                List.of(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                NodeConfig.ApiEndpoints.NONE,
                Optional.empty());
        listener = new DashboardListener(config, new BlockingHttpServer());
        Lines lines = this::run;
        // These tests do not read the cluster state.
        DashboardHandler handler = new DashboardHandler(
                sessions,
                new NodeUsers(users),
                new StateBroadcaster(null, null),
                null,
                lines,
                new MemoryBudget(),
                new PluginPanels(panels, sections));
        handler.bindRoute(new DashboardRoute() {
            @Override
            public Optional<String> url() {
                return Optional.empty();
            }

            @Override
            public Optional<String> clientAddress(String header) {
                return Optional.of("203.0.113.7").filter(client -> header.equals(client + " signed"));
            }
        });
        listener.bindHandler(handler);
        address = listener.open();
    }

    private int run(List<String> arguments, Visitor caller) throws InterruptedException {
        if (arguments.contains("exec")) {
            closed.await();
        }
        if (arguments.contains("--dry-run")) {
            new PrintStream(caller.out(), true, StandardCharsets.UTF_8).println(plan.get());
            return 0;
        }
        origins.add(caller.origin());
        executedCommands.add(caller.user() + " as " + caller.role().get() + ": " + arguments);
        try {
            caller.out().write("<b>done</b>\n".getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return 0;
    }

    @AfterEach
    void close() {
        closed.countDown();
        listener.close();
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + address.getPort() + path))
                .method(method, BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private String createToken(String user) {
        return sessions.createToken(
                        new NodeUsers(users).logins(user, laptop.fingerprint()).get(0))
                .secret();
    }

    private String signIn(String user) throws Exception {
        HttpResponse<String> response = send("POST", "/enter", createToken(user), "Skep-Page", "1");
        assertThat(response.statusCode()).isEqualTo(204);
        String cookie = response.headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie).contains("HttpOnly", "SameSite=Strict");
        return cookie.substring(0, cookie.indexOf(';'));
    }

    @Test
    void servesIndexAtAnyPathWithContentSecurityPolicy() throws Exception {
        HttpResponse<String> page = send("GET", "/services/web", "");

        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body()).contains("<title>Skep</title>");
        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .startsWith("default-src 'self'")
                .doesNotContain("unsafe");

        String tag = page.headers().firstValue("ETag").orElseThrow();
        assertThat(send("GET", "/", "", "If-None-Match", tag).statusCode()).isEqualTo(304);
        assertThat(send("GET", "/app.js", "").headers().firstValue("Content-Type"))
                .contains("text/javascript; charset=utf-8");
    }

    @ParameterizedTest
    @CsvSource({
        "Skep-Client, 203.0.113.7 signed, 203.0.113.7",
        "Skep-Client, 203.0.113.7, 127.0.0.1:",
        "X-Forwarded-For, 203.0.113.7, 127.0.0.1:"
    })
    void commandHasTheClientsAddressOnlyIfARouteConfirmsIt(String header, String value, String origin)
            throws Exception {
        send("POST", "/run", "service scale web=3", "Cookie", signIn("alice"), "Skep-Page", "1", header, value);

        assertThat(origins).singleElement().asString().startsWith(origin);
    }

    @Test
    void acceptsTokenOnlyOnce() throws Exception {
        String token = createToken("alice");

        assertThat(send("POST", "/enter", token, "Skep-Page", "1").statusCode()).isEqualTo(204);
        assertThat(send("POST", "/enter", token, "Skep-Page", "1").statusCode()).isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({"/live", "/logs?of=web", "/me", "/panels"})
    void rejectsUnauthenticatedRequests(String path) throws Exception {
        assertThat(send("GET", path, "").statusCode()).isEqualTo(401);
        assertThat(send("GET", path, "", "Cookie", DashboardHandler.COOKIE + "=x")
                        .statusCode())
                .isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({
        "Host, page.example.org",
        "Host, 127.0.0.1.example.org",
        "Host, 10.0.0.1:8023",
        "Origin, http://page.example.org",
        "Origin, http://127.0.0.1:1",
        "Origin, null"
    })
    void rejectsForeignHostOrOriginDespiteCookie(String header, String value) throws Exception {
        String cookie = signIn("alice");

        HttpResponse<String> response =
                send("POST", "/run", "service scale web=3", "Cookie", cookie, "Skep-Page", "1", header, value);

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(executedCommands).isEmpty();
    }

    @Test
    void rejectsPostWithoutCsrfHeader() throws Exception {
        HttpResponse<String> response = send("POST", "/run", "service scale web=3", "Cookie", signIn("alice"));

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(executedCommands).isEmpty();
    }

    @Test
    void runsCommandWithUsersCurrentRole() throws Exception {
        String cookie = signIn("alice");
        users.setRole("alice", Role.VIEWER);

        HttpResponse<String> response =
                send("POST", "/run", "service scale 'web=3; user ls'", "Cookie", cookie, "Skep-Page", "1");

        assertThat(response.body()).contains("<b>done</b>", "\"status\":0");
        assertThat(response.headers().firstValue("Content-Type")).contains("application/x-ndjson");
        assertThat(executedCommands).containsExactly("alice as VIEWER: [service, scale, web=3; user ls]");
    }

    @ParameterizedTest
    @CsvSource({"user add eve", "swarm join-token worker", "service rm web", "service", "service scale"})
    void rejectsCommandsOutsideAllowList(String line) throws Exception {
        assertThat(send("POST", "/run", line, "Cookie", signIn("alice"), "Skep-Page", "1")
                        .statusCode())
                .isEqualTo(403);
        assertThat(executedCommands).isEmpty();
    }

    @Test
    void parsesQuotesAsTheShellDoesAndRunsOnlyOneCommand() throws Exception {
        String cookie = signIn("alice");

        assertThat(runStatus(cookie, "service update web --env-add \"A=b c\" --env-add B=\"d\""))
                .isEqualTo(200);
        for (String more : List.of("; user ls", "| grep x", "&& user ls", "\nuser ls", "\"open")) {
            assertThat(runStatus(cookie, "service update web " + more)).as(more).isEqualTo(400);
        }

        assertThat(executedCommands)
                .containsExactly("alice as OPERATOR: [service, update, web, --env-add, A=b c, --env-add, B=d]");
    }

    @Test
    void runsAConfirmedCommandOnlyWhileItsPreviewIsTheSame() throws Exception {
        String cookie = signIn("alice");
        plan.set("service db stops while volume data (300.1MiB) moves");
        String digest = send("POST", "/run", "node drain --dry-run n1", "Cookie", cookie, "Skep-Page", "1")
                .body()
                .replaceAll("(?s).*\"digest\":\"(\\w+).*", "$1");
        Callable<String> confirm = () -> send(
                        "POST",
                        "/run?digest=" + digest,
                        "node drain n1\0node drain --dry-run n1",
                        "Cookie",
                        cookie,
                        "Skep-Page",
                        "1")
                .body();

        plan.set("service db can block the drain");
        assertThat(confirm.call()).isEqualToIgnoringNewLines("{\"changed\":true}");
        assertThat(executedCommands).isEmpty();

        plan.set("service db stops while volume data (301.7MiB) moves");
        assertThat(confirm.call()).contains("\"status\":0");
        assertThat(executedCommands).containsExactly("alice as OPERATOR: [node, drain, n1]");
    }

    @Test
    void refusesACommandThatArrivesAfterItsDeadline() throws Exception {
        HttpResponse<String> response =
                send("POST", "/run?deadline=1000", "service scale web=3", "Cookie", signIn("alice"), "Skep-Page", "1");

        assertThat(response.body()).contains("the command did not run");
        assertThat(executedCommands).isEmpty();
    }

    private record JobsPanel(Supplier<List<Panel.Row>> source) implements Panel {

        @Override
        public String title() {
            return "Jobs";
        }

        @Override
        public List<String> columns() {
            return List.of("Job");
        }

        @Override
        public List<Panel.Row> rows() {
            return source.get();
        }
    }

    private static Panel.Row jobRow(String name) {
        return new Panel.Row(List.of(name), List.of(new Panel.Action("Run", List.of("service", "run", name))));
    }

    @Test
    void servesLimitedRowsAndErrorsOfPanels() throws Exception {
        List<Panel.Row> rows =
                IntStream.range(0, 502).mapToObj(i -> jobRow("job" + i)).toList();
        panels.add("org.example.jobs", new JobsPanel(() -> rows));
        panels.add("org.example.broken", new JobsPanel(() -> {
            throw new IllegalStateException("no rows");
        }));

        String json = send("GET", "/panels", "", "Cookie", signIn("alice")).body();

        assertThat(json)
                .contains("\"title\":\"Jobs\"", "\"text\":\"job499\"", "\"omittedRows\":2")
                .contains("\"command\":[\"service\",\"run\",\"job0\"]")
                .contains("plug-in org.example.broken failed", "no rows")
                .doesNotContain("job500");
    }

    @Test
    void runsOnlyCommandsThatAPanelCurrentlyOffers() throws Exception {
        AtomicReference<List<Panel.Row>> rows = new AtomicReference<>(List.of(jobRow("report")));
        panels.add("org.example.jobs", new JobsPanel(rows::get));
        String cookie = signIn("alice");

        assertThat(runStatus(cookie, "service run report")).isEqualTo(200);
        assertThat(runStatus(cookie, "service run other")).isEqualTo(403);
        assertThat(runStatus(cookie, "service run report --force")).isEqualTo(403);
        rows.set(List.of());
        assertThat(runStatus(cookie, "service run report")).isEqualTo(403);

        assertThat(executedCommands).containsExactly("alice as OPERATOR: [service, run, report]");
    }

    private int runStatus(String cookie, String line) throws Exception {
        return send("POST", "/run", line, "Cookie", cookie, "Skep-Page", "1").statusCode();
    }

    private HttpResponse<InputStream> openConsole(String cookie) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create(
                                "http://127.0.0.1:" + address.getPort() + "/console?task=web.1&columns=80&rows=24"))
                        .POST(BodyPublishers.ofString("sh"))
                        .headers("Cookie", cookie, "Skep-Page", "1")
                        .build(),
                BodyHandlers.ofInputStream());
    }

    @Test
    void limitsConsolesPerBrowser() throws Exception {
        String cookie = signIn("alice");
        List<HttpResponse<InputStream>> open = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            open.add(openConsole(cookie));
        }

        assertThat(open).extracting(HttpResponse::statusCode).containsOnly(200);
        assertThat(new String(openConsole(cookie).body().readAllBytes(), StandardCharsets.UTF_8))
                .contains("this browser has 4 consoles open");
        assertThat(openConsole(signIn("alice")).statusCode()).isEqualTo(200);
        open.get(0).body().close();
        await("another console can be opened")
                .atMost(Duration.ofMinutes(1))
                .until(() -> openConsole(cookie).statusCode() == 200);
    }

    @Test
    void signOutEndsSession() throws Exception {
        String cookie = signIn("alice");

        send("POST", "/leave", "", "Cookie", cookie, "Skep-Page", "1");

        assertThat(send("GET", "/me", "", "Cookie", cookie).statusCode()).isEqualTo(401);
    }

    @Test
    void removingUserEndsSession() throws Exception {
        String cookie = signIn("alice");
        assertThat(send("GET", "/me", "", "Cookie", cookie).statusCode()).isEqualTo(204);

        users.remove("alice");

        assertThat(send("GET", "/me", "", "Cookie", cookie).statusCode()).isEqualTo(401);
    }

    @Test
    void newUserWithTheSameNameAndKeyGetsNoSessionOrToken() throws Exception {
        String cookie = signIn("alice");
        String token = createToken("alice");

        users.remove("alice");
        users.add("alice", Role.ADMIN);
        users.addKey("alice", LAPTOP_KEY);

        assertRevoked(cookie, token);
    }

    @Test
    void removingTheKeyEndsItsSessionsAndTokensPermanently() throws Exception {
        String cookie = signIn("alice");
        String token = createToken("alice");
        users.removeKey("alice", users.addKey("alice", DESKTOP_KEY).fingerprint());
        assertThat(send("GET", "/me", "", "Cookie", cookie).statusCode())
                .as("after the removal of another key")
                .isEqualTo(204);

        users.removeKey("alice", laptop.fingerprint());
        assertThat(send("GET", "/me", "", "Cookie", cookie).statusCode()).isEqualTo(401);
        users.addKey("alice", LAPTOP_KEY);

        assertRevoked(cookie, token);
    }

    /** A session that was stored with only a name is read with an empty login. */
    @Test
    void emptyLoginHasNoAccess() throws Exception {
        String session = sessions.signIn(
                        sessions.createToken(new Login("", false, "", "", "")).secret(), any -> true)
                .orElseThrow();

        assertThat(send("GET", "/me", "", "Cookie", "skep-session=" + session).statusCode())
                .isEqualTo(401);
    }

    private void assertRevoked(String cookie, String token) throws Exception {
        assertThat(runStatus(cookie, "service scale web=3")).isEqualTo(401);
        assertThat(send("POST", "/enter", token, "Skep-Page", "1").statusCode()).isEqualTo(401);
        assertThat(runStatus(signIn("alice"), "service scale web=3")).isEqualTo(200);
    }

    @Test
    void removingTheKeyEndsAnOpenConsole() throws Exception {
        InputStream console = openConsole(signIn("alice")).body();

        users.removeKey("alice", laptop.fingerprint());

        await("the console ends").atMost(Duration.ofMinutes(1)).until(() -> console.read() == -1);
    }

    private record SiteSection(String title, Set<Page> pages, int order) implements DashboardSection {

        @Override
        public Content content(Page page, String subject) {
            Panel.Action action = new Panel.Action("Run", List.of("service", "run", subject));
            List<Row> rows = Collections.nCopies(8, new Row(List.of(Cell.of(page + " " + subject)), List.of(action)));
            return new Content(List.of("Name"), rows, List.of(), title + " has a problem");
        }
    }

    @Test
    void servesEachSectionOnlyOnItsPages() throws Exception {
        sections.add("org.example.a", new SiteSection("My sites", EnumSet.allOf(DashboardSection.Page.class), 2));
        sections.add("org.example.b", new SiteSection("Alerts", Set.of(DashboardSection.Page.OVERVIEW), 1));
        String cookie = signIn("alice");

        assertThat(send("GET", "/panels?page=overview", "", "Cookie", cookie).body())
                .containsSubsequence("Alerts has a problem", "My sites has a problem")
                .contains("\"omittedRows\":2", "\"path\":\"pages/my-sites\"");
        assertThat(send("GET", "/panels?page=pages/my-sites&subject=a", "", "Cookie", cookie)
                        .body())
                .contains("OWN a")
                .doesNotContain("Alerts");
        assertThat(send("POST", "/run?page=service&subject=web", "service run web", "Cookie", cookie, "Skep-Page", "1")
                        .statusCode())
                .isEqualTo(200);
        assertThat(runStatus(cookie, "service run web")).isEqualTo(403);
    }
}
