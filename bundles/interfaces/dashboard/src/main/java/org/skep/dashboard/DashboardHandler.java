package org.skep.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.access.users.Login;
import org.skep.access.users.NodeUsers;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.monitor.DashboardRoute;
import org.skep.api.monitor.History;
import org.skep.control.Control;
import org.skep.control.access.Permission;
import org.skep.http.Exchange;
import org.skep.overview.PluginPanels;
import org.skep.overview.snapshot.ClusterSnapshot;
import org.skep.protocol.Names;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.visit.Lines;
import org.skep.template.Json;

/** Handles the dashboard's HTTP requests. Static files are public; all other endpoints require a signed-in user. */
@Component(service = DashboardHandler.class)
public final class DashboardHandler {

    static final Map<String, String> SECURITY_HEADERS = Map.of(
            "Content-Security-Policy",
                    "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options", "nosniff",
            "Referrer-Policy", "no-referrer",
            "Cross-Origin-Resource-Policy", "same-origin");

    static final String COOKIE = "skep-session";

    private static final int MAX_BODY_SIZE = 64 * 1024;

    /** The estimated memory of a task in a snapshot and in the snapshot's JSON. */
    private static final long TASK_BYTES = 1024;

    private final StaticAssets assets = new StaticAssets();
    private final DashboardSessionStore sessions;
    private final NodeUsers users;
    private final StateBroadcaster broadcaster;
    private final Control control;
    private final MemoryBudget budget;
    private final PluginPanels panels;
    private final DashboardCommandHandler commands;
    private final ConsoleSessions consoles;
    private final List<DashboardRoute> routes = new CopyOnWriteArrayList<>();
    private volatile boolean deactivated;

    @Activate
    public DashboardHandler(
            @Reference DashboardSessionStore sessions,
            @Reference NodeUsers users,
            @Reference StateBroadcaster broadcaster,
            @Reference Control control,
            @Reference Lines commandRunner,
            @Reference MemoryBudget budget,
            @Reference PluginPanels panels) {
        this.sessions = sessions;
        this.users = users;
        this.broadcaster = broadcaster;
        this.control = control;
        this.budget = budget;
        this.panels = panels;
        commands = new DashboardCommandHandler(commandRunner, panels, budget, new StoredVersion(control));
        consoles = new ConsoleSessions(commandRunner);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindRoute(DashboardRoute route) {
        routes.add(route);
    }

    void unbindRoute(DashboardRoute route) {
        routes.remove(route);
    }

    /**
     * Makes open log streams and consoles end soon, so that browsers reconnect to the next instance of this component.
     */
    @Deactivate
    void deactivate() {
        deactivated = true;
    }

    void handle(Exchange exchange) throws IOException {
        CsrfFilter.check(exchange);
        // Remove the secret cookie path prefix, "/~UUID". See signIn.
        String requestPath = exchange.path().replaceFirst("^/~[^/]*(?=/)", "");
        List<String> path = List.of(requestPath.substring(1).split("/"));
        // "enter" signs in, "leave" signs out, "me" checks the session, and "live" streams the cluster state.
        switch (exchange.method() + " " + path.get(0)) {
            case "POST enter" -> signIn(exchange);
            case "POST leave" -> {
                findSessionId(exchange).ifPresent(sessions::signOut);
                respondEmpty(exchange, 204);
            }
            case "GET me", "GET live", "GET logs", "GET panels", "POST run", "POST console" -> {
                Optional<DashboardUser> viewer = findUser(exchange);
                if (viewer.isPresent()) {
                    handleAuthenticated(exchange, path, viewer.get());
                } else {
                    respondEmpty(exchange, 401);
                }
            }
            default -> assets.send(exchange, SECURITY_HEADERS);
        }
    }

    private void handleAuthenticated(Exchange exchange, List<String> path, DashboardUser viewer) throws IOException {
        StackScope scope = users.scopeOf(viewer.name());
        switch (path.get(0)) {
            case "live" -> streamState(exchange, viewer, scope);
            case "logs" ->
                new LogStreamHandler(readAs(viewer, control::logs))
                        .send(exchange, () -> hasPermission(exchange, Permission.READ) && hasScope(viewer, scope));
            case "panels" -> respondJson(exchange, sections(exchange, viewer, scope));
            case "run" ->
                commands.run(exchange, viewer, location(exchange), () -> hasPermission(exchange, Permission.READ));
            case "console" -> handleConsole(exchange, path, viewer, scope);
            default -> respondEmpty(exchange, 204);
        }
    }

    /** Sections are not filtered by stack, so a limited user gets only the sections of the user's own services. */
    private Map<String, Object> sections(Exchange exchange, DashboardUser viewer, StackScope scope) {
        PluginPanels.Location location = location(exchange);
        Duration range = History.parseRange(parameter(exchange, "range", "1h"));
        if (!scope.isLimited()) {
            return panels.toJson(location, range);
        }
        boolean ownService = location.page().equals("service")
                && readAs(viewer, control::services).list().stream()
                        .anyMatch(service -> Names.of(service).equals(location.subject()));
        return Map.of(
                "pages",
                List.of(),
                "hasPanels",
                false,
                "sections",
                ownService ? panels.toJson(location, range).get("sections") : List.of());
    }

    /** Returns a client of the Control API that acts for the user. */
    private static <T> T readAs(DashboardUser user, Supplier<T> client) {
        return user.principal().get(client);
    }

    /** A stream ends when its user's stacks change. The browser then reconnects. */
    private boolean hasScope(DashboardUser user, StackScope scope) {
        return users.scopeOf(user.name()).equals(scope);
    }

    /**
     * {@code /console} opens a console, {@code /console/ID} sends input to the console, and {@code /console/ID/size}
     * resizes the console.
     */
    private void handleConsole(Exchange exchange, List<String> path, DashboardUser viewer, StackScope scope)
            throws IOException {
        if (path.size() == 1) {
            consoles.open(
                    exchange,
                    viewer,
                    findSessionId(exchange).orElse(""),
                    readBody(exchange),
                    () -> hasPermission(exchange, Permission.EXEC) && hasScope(viewer, scope));
            return;
        }
        if (path.size() == 2) {
            consoles.sendInput(path.get(1), viewer, readBody(exchange));
        } else {
            consoles.resize(path.get(1), viewer, exchange);
        }
        respondEmpty(exchange, 204);
    }

    private static PluginPanels.Location location(Exchange exchange) {
        return new PluginPanels.Location(parameter(exchange, "page", "plugins"), parameter(exchange, "subject", ""));
    }

    static String parameter(Exchange exchange, String name, String defaultValue) {
        return exchange.query().getOrDefault(name, List.of(defaultValue)).get(0);
    }

    private static void respondEmpty(Exchange exchange, int status) throws IOException {
        exchange.answer(status, SECURITY_HEADERS, new byte[0]);
    }

    private static void respondJson(Exchange exchange, Object value) throws IOException {
        Map<String, String> headers = new HashMap<>(SECURITY_HEADERS);
        headers.put("Content-Type", "application/json");
        headers.put("Cache-Control", "no-store");
        exchange.answer(200, headers, Json.compact(value).getBytes(StandardCharsets.UTF_8));
    }

    private void signIn(Exchange exchange) throws IOException {
        Optional<String> sessionId = sessions.signIn(readBody(exchange), this::hasAccess);
        if (sessionId.isEmpty()) {
            respondEmpty(exchange, 401);
            return;
        }
        Map<String, String> headers = new HashMap<>(SECURITY_HEADERS);
        // Browsers send a cookie to every port of a host. Restrict the cookie to a secret path, so that other local
        // servers do not receive it. The Skep-Place header passes this path to the dashboard's script.
        String cookiePath = "/~" + UUID.randomUUID();
        headers.put("Skep-Place", cookiePath);
        headers.put(
                "Set-Cookie", COOKIE + "=" + sessionId.get() + "; Path=" + cookiePath + "; HttpOnly; SameSite=Strict");
        exchange.answer(204, headers, new byte[0]);
    }

    private Optional<DashboardUser> findUser(Exchange exchange) {
        return findSessionId(exchange)
                .flatMap(sessions::findLogin)
                .filter(this::hasAccess)
                .map(login -> new DashboardUser(
                        login.user(), () -> users.requireRole(login), origin(exchange), login.swarmKeyIds()));
    }

    /** Returns the client's address that a proxy confirms, or else the address of the connection. */
    private String origin(Exchange exchange) {
        return exchange.header(DashboardRoute.CLIENT_HEADER)
                .flatMap(header -> routes.stream()
                        .flatMap(route -> route.clientAddress(header).stream())
                        .findFirst())
                .orElseGet(exchange.caller()::origin);
    }

    /** Checks the permission again while a response is streaming. */
    private boolean hasPermission(Exchange exchange, Permission permission) {
        return findSessionId(exchange)
                .filter(any -> !deactivated)
                .flatMap(sessions::findLogin)
                .flatMap(users::role)
                .filter(permission::isGrantedTo)
                .isPresent();
    }

    /** Returns the session ID from the request's cookie. */
    private Optional<String> findSessionId(Exchange exchange) {
        return exchange.headers().stream()
                .filter(header -> header.getKey().equalsIgnoreCase("Cookie"))
                .flatMap(header -> Stream.of(header.getValue().split(";")))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(COOKIE + "="))
                .map(cookie -> cookie.substring(cookie.indexOf('=') + 1))
                .findFirst();
    }

    private boolean hasAccess(Login login) {
        return users.role(login).isPresent();
    }

    private static String readBody(Exchange exchange) throws IOException {
        try (InputStream body = exchange.body()) {
            byte[] bytes = body.readNBytes(MAX_BODY_SIZE + 1);
            if (bytes.length > MAX_BODY_SIZE) {
                throw SkepException.user("TOO_LARGE", "the request is too large", "the limit is 64 KiB");
            }
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    /** Streams the full state and then deltas, until the browser disconnects or the session ends. */
    private void streamState(Exchange exchange, DashboardUser viewer, StackScope scope) throws IOException {
        try (StateBroadcaster.Subscription subscription = broadcaster.subscribe(viewer.name(), scope);
                EventSocket socket = new EventSocket(exchange)) {
            ClusterSnapshot sent = ClusterSnapshot.EMPTY;
            ClusterSnapshot latest = ClusterSnapshot.EMPTY;
            // Each lookup renews the session, so a user with an open dashboard stays signed in.
            while (socket.isOpen() && findUser(exchange).isPresent() && hasScope(viewer, scope)) {
                latest = subscription.awaitNext(latest, EventSocket.HEARTBEAT_INTERVAL);
                String role = viewer.role().get().name().toLowerCase(Locale.ROOT);
                // The browser's clock may differ, so the page computes ages and deadlines from this time.
                ClusterSnapshot current = latest.with(
                        "me", Map.of("user", viewer.name(), "role", role, "time", System.currentTimeMillis()));
                sendDelta(socket, sent, current);
                sent = current;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reserves memory while sending, because a browser that does not read keeps an old snapshot in memory. */
    private void sendDelta(EventSocket socket, ClusterSnapshot sent, ClusterSnapshot current) throws IOException {
        Map<String, Object> delta = current.deltaSince(sent);
        // Browsers share the tasks of a snapshot, but each new browser needs its own JSON of all tasks.
        Map<String, Object> tasks = current.section("tasks");
        budget.<Void, IOException>reserve(
                sent.section("tasks").isEmpty() ? delta : tasks, TASK_BYTES * tasks.size(), () -> {
                    socket.send(delta);
                    return null;
                });
    }
}
