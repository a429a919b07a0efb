package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Headless Chromium with a dedicated profile, controlled through the DevTools protocol. It shows one page at a time.
 */
final class HeadlessBrowser implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_ATTEMPTS = 4;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Process process;
    private final WebSocket socket;
    private final Map<Integer, CompletableFuture<JsonNode>> pendingCalls = new ConcurrentHashMap<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private int lastCallId;

    HeadlessBrowser(Path profile) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "chromium",
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-sync",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-first-run",
                "--window-size=1280,820",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile));
        if (System.getProperty("user.name").equals("root")) {
            // Chromium refuses to run as root without this flag.
            command.add("--no-sandbox");
        }
        Files.createDirectories(profile);
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(profile.resolve("output.txt").toFile())
                .start();
        Path port = profile.resolve("DevToolsActivePort");
        await("Chromium listens").atMost(TIMEOUT).until(() -> Files.exists(port) && Files.size(port) > 0);
        URI pages = URI.create("http://127.0.0.1:" + Files.readAllLines(port).get(0) + "/json/new?about:blank");
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(pages)
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        String address = JSON.readTree(
                        client.send(request, BodyHandlers.ofString()).body())
                .get("webSocketDebuggerUrl")
                .asText();
        socket = client.newWebSocketBuilder()
                .buildAsync(URI.create(address), new ResponseListener())
                .join();
        call("Runtime.enable", Map.of());
        call("Log.enable", Map.of());
    }

    private JsonNode call(String method, Map<String, Object> parameters) {
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        int id = ++lastCallId;
        pendingCalls.put(id, response);
        ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
        message.set("params", JSON.valueToTree(parameters));
        socket.sendText(message.toString(), true);
        return response.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    void open(String address) {
        call("Page.navigate", Map.of("url", address));
        await(address + " is rendered")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .until(this::isRendered);
    }

    /** @param pixels the width of the page; 0 restores the width of the window */
    void setWidth(int pixels) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", pixels, "height", 0, "deviceScaleFactor", 0, "mobile", false));
    }

    private boolean isRendered() {
        boolean loaded = evaluate("document.readyState").equals("complete");
        boolean rendered = evaluate("!!document.querySelector('#top nav')").equals("true");
        if (loaded && !rendered) {
            call("Page.reload", Map.of());
        }
        return rendered;
    }

    /** Evaluates a JavaScript expression, awaits a returned promise, and returns the result as text. */
    String evaluate(String expression) {
        JsonNode response =
                call("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        JsonNode result = response.path("result");
        if (result.has("exceptionDetails")) {
            throw new AssertionError(expression + ": " + result.get("exceptionDetails"));
        }
        return result.path("result").path("value").asText();
    }

    /** Returns the visible text of the page. */
    String text() {
        return evaluate("document.body?.innerText ?? ''");
    }

    void awaitText(String... texts) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).untilAsserted(() -> assertThat(text())
                .as("page text; browser errors: %s", errors)
                .contains(texts));
    }

    /**
     * Repeats an action until the page shows the text. Retries are needed because Chromium aborts requests when the
     * machine's network interfaces change, which other tests cause.
     */
    void retryUntilText(String text, Runnable action) {
        int attempts = 0;
        do {
            action.run();
        } while (!showsTextSoon(text) && ++attempts < MAX_ATTEMPTS);
        awaitText(text);
    }

    private boolean showsTextSoon(String text) {
        try {
            await().atMost(ATTEMPT_TIMEOUT).until(() -> text().contains(text));
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }

    /** Waits for a link or button with this text, and clicks it. */
    void click(String text) {
        String find = "[...document.querySelectorAll('a, button')].findLast(each => each.innerText.trim() === '" + text
                + "')";
        await(text + " is present").atMost(TIMEOUT).until(() -> evaluate("!!" + find)
                .equals("true"));
        evaluate(find + ".click()");
    }

    /** Waits for an element, and returns an expression for the element. */
    String awaitElement(String selector) {
        String element = "document.querySelector('" + selector + "')";
        await(selector + " is present").atMost(TIMEOUT).until(() -> evaluate("!!" + element)
                .equals("true"));
        return element;
    }

    /** Waits for an input field, focuses it and selects its content. */
    void focus(String selector) {
        String field = awaitElement(selector);
        evaluate(field + ".focus(), " + field + ".select()");
    }

    /** Types into the focused element. A line feed presses Enter. */
    void type(String text) {
        text.codePoints().mapToObj(Character::toString).forEach(key -> {
            boolean enter = key.equals("\n");
            Map<String, Object> pressed = Map.of(
                    "type", "keyDown",
                    "key", enter ? "Enter" : key,
                    "text", enter ? "\r" : key,
                    "windowsVirtualKeyCode", enter ? 13 : 0);
            call("Input.dispatchKeyEvent", pressed);
            call("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", enter ? "Enter" : key));
        });
    }

    /** Returns uncaught script errors and security violations. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    @Override
    public void close() throws InterruptedException {
        socket.abort();
        process.destroy();
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
    }

    private final class ResponseListener implements WebSocket.Listener {

        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean complete) {
            text.append(data);
            if (complete) {
                onMessage(text.toString());
                text.setLength(0);
            }
            from.request(1);
            return null;
        }

        private void onMessage(String message) {
            try {
                JsonNode response = JSON.readTree(message);
                if (response.has("id")) {
                    pendingCalls.remove(response.get("id").asInt()).complete(response);
                } else if (response.path("method").asText().equals("Runtime.exceptionThrown")
                        || response.at("/params/entry/source").asText().equals("security")) {
                    errors.add(message);
                }
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
