package org.skep.itests.cluster.support;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.skep.api.util.Threads;
import org.skep.itests.hosts.VirtualHost;

/**
 * Headless Chromium with a dedicated profile, controlled through the DevTools protocol. The browser runs on a virtual
 * host, because Chromium aborts its requests when other tests change the machine's network interfaces.
 */
public final class HeadlessBrowser implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Process process;
    private final Map<Integer, CompletableFuture<JsonNode>> pendingCalls = new ConcurrentHashMap<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private int lastCallId;

    public HeadlessBrowser(VirtualHost host) throws IOException {
        Path profile = Files.createTempDirectory(host.home(), "browser");
        // The protocol uses the descriptors 3 and 4. The system's resolver returns all addresses from /etc/hosts.
        String script =
                "exec chromium --headless --no-sandbox --disable-gpu --disable-quic --disable-sync --no-first-run"
                        + " --disable-background-networking --disable-component-update --no-proxy-server"
                        + " --disable-features=AsyncDns --ignore-certificate-errors --remote-debugging-pipe"
                        + " --user-data-dir=\"$0\" 3<&0 4>&1 </dev/null >\"$0/output.txt\" 2>&1";
        process = new ProcessBuilder(host.command(List.of("sh", "-c", script, profile.toString()))).start();
        Threads.start(
                "browser-messages",
                () -> new Scanner(process.getInputStream(), StandardCharsets.UTF_8)
                        .useDelimiter("\0")
                        .forEachRemaining(this::onMessage));
    }

    /** Opens a window, which stays visible beside the other windows. */
    public BrowserWindow newWindow() {
        String target = call("", "Target.createTarget", Map.of("url", "about:blank", "newWindow", true))
                .path("targetId")
                .asText();
        String session = call("", "Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .path("sessionId")
                .asText();
        BrowserWindow window = new BrowserWindow((method, parameters) -> call(session, method, parameters));
        List.of("Runtime.enable", "Log.enable").forEach(method -> call(session, method, Map.of()));
        window.usePhone(false);
        return window;
    }

    private JsonNode call(String session, String method, Map<String, Object> parameters) {
        CompletableFuture<JsonNode> pending = new CompletableFuture<>();
        int id = ++lastCallId;
        pendingCalls.put(id, pending);
        Map<String, Object> message = new HashMap<>(Map.of("id", id, "method", method, "params", parameters));
        if (!session.isEmpty()) {
            message.put("sessionId", session);
        }
        try {
            process.getOutputStream().write((JSON.writeValueAsString(message) + "\0").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        JsonNode response =
                pending.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        if (response.has("error")) {
            throw new AssertionError(method + ": " + response.get("error"));
        }
        return response.path("result");
    }

    private void onMessage(String text) {
        try {
            JsonNode message = JSON.readTree(text);
            if (message.has("id")) {
                pendingCalls.remove(message.get("id").asInt()).complete(message);
            } else if (message.path("method").asText().equals("Runtime.exceptionThrown")
                    || message.at("/params/entry/source").asText().equals("security")) {
                errors.add(text);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns and forgets the uncaught script errors and security violations. */
    public List<String> takeErrors() {
        List<String> taken = List.copyOf(errors);
        errors.removeAll(taken);
        return taken;
    }

    /** Chromium exits at the end of its input. */
    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        await("Chromium exits").atMost(TIMEOUT).until(() -> !process.isAlive());
    }
}
