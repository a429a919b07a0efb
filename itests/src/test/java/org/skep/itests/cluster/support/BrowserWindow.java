package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.skep.itests.Distribution;

/** A window of a {@link HeadlessBrowser}, operated with mouse, touch and key events. */
public final class BrowserWindow implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("t", 120));

    /** Scrolls to an enabled element, and returns its center if no other element covers that point. */
    private static final String LOCATE = """
            (element => {
              if (!element || element.disabled) return '';
              element.scrollIntoView({ block: 'center' });
              const { x, y, width, height } = element.getClientRects()[0] ?? {};
              const point = [x + width / 2, y + height / 2];
              return width && element.contains(document.elementFromPoint(...point)) ? point.join() : '';
            })(%s)""";

    private final BiFunction<String, Map<String, Object>, JsonNode> protocol;
    private boolean phone;

    BrowserWindow(BiFunction<String, Map<String, Object>, JsonNode> protocol) {
        this.protocol = protocol;
    }

    private static ConditionFactory await(String description) {
        return Awaitility.await(description)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100));
    }

    public void open(String address) {
        assertThat(protocol.apply("Page.navigate", Map.of("url", address))
                        .path("errorText")
                        .asText())
                .isEmpty();
        awaitElement("#top .brand");
    }

    /** Opens another path of the current server. */
    public void navigate(String path) {
        open(evaluate("location.origin") + path);
    }

    /** A phone has a narrow screen, and is operated by touch. */
    public void usePhone(boolean enabled) {
        phone = enabled;
        setWidth(enabled ? 390 : 1280);
        protocol.apply("Emulation.setTouchEmulationEnabled", Map.of("enabled", enabled));
    }

    public void setWidth(int pixels) {
        protocol.apply(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", pixels, "height", 820, "deviceScaleFactor", 1, "mobile", phone));
    }

    /** Saves the page in the light and in the dark theme, as {@code target/screenshots/NAME-THEME.png}. */
    public void saveScreenshots(String name) throws IOException {
        Path directory = Files.createDirectories(Distribution.sources().resolve("itests/target/screenshots"));
        for (String theme : List.of("dark", "light")) {
            protocol.apply(
                    "Emulation.setEmulatedMedia",
                    Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
            JsonNode image = protocol.apply("Page.captureScreenshot", Map.of());
            Files.write(
                    directory.resolve(name + "-" + theme + ".png"),
                    image.path("data").binaryValue());
        }
    }

    /** Evaluates a JavaScript expression, awaits a returned promise, and returns the result as text. */
    public String evaluate(String expression) {
        JsonNode result = protocol.apply(
                "Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        assertThat(result.get("exceptionDetails")).as(expression).isNull();
        return result.path("result").path("value").asText();
    }

    /** Returns the visible text of the page. */
    public String text() {
        return text("body");
    }

    /** Returns the visible text of the elements, with single spaces. */
    public String text(String selector) {
        return evaluate(all(selector) + ".map(each => each.innerText).join(' ')")
                .replaceAll("\\s+", " ")
                .strip();
    }

    private static String all(String selector) {
        return "[...document.querySelectorAll(" + new TextNode(selector) + ")]";
    }

    public void awaitText(String... texts) {
        awaitTextIn("body", texts);
    }

    public void awaitTextIn(String selector, String... texts) {
        await(selector).untilAsserted(() -> assertThat(text(selector)).contains(texts));
    }

    public void awaitElement(String selector) {
        await(selector + " is present")
                .until(() -> !evaluate(all(selector) + ".length").equals("0"));
    }

    public void awaitNoDialog() {
        await("the dialog closes")
                .untilAsserted(() -> assertThat(text("dialog")).isEmpty());
    }

    /** Clicks or taps the last link, button or label with this text. */
    public void click(String text) {
        press(all("a, button, label") + ".findLast(each => each.innerText.trim() === " + new TextNode(text) + ")");
    }

    public void clickElement(String selector) {
        press(all(selector) + "[0]");
    }

    /** Waits until the element has stopped moving, as a user does. */
    private void press(String element) {
        AtomicReference<String> position = new AtomicReference<>("");
        await(element).untilAsserted(() -> {
            String current = evaluate(LOCATE.formatted(element));
            assertThat(position.getAndSet(current))
                    .as("the position on the page %s", text())
                    .isNotEmpty()
                    .isEqualTo(current);
        });
        double x = Double.parseDouble(position.get().replaceFirst(",.*", ""));
        double y = Double.parseDouble(position.get().replaceFirst(".*,", ""));
        if (phone) {
            protocol.apply(
                    "Input.dispatchTouchEvent",
                    Map.of("type", "touchStart", "touchPoints", List.of(Map.of("x", x, "y", y))));
            protocol.apply("Input.dispatchTouchEvent", Map.of("type", "touchEnd", "touchPoints", List.of()));
        } else {
            for (String type : List.of("mousePressed", "mouseReleased")) {
                protocol.apply(
                        "Input.dispatchMouseEvent",
                        Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", 1));
            }
        }
    }

    /** Types into the focused element. A line feed presses Enter. */
    public void type(String text) {
        text.codePoints().mapToObj(Character::toString).forEach(key -> {
            boolean enter = key.equals("\n");
            Map<String, Object> pressed = Map.of(
                    "type", "keyDown",
                    "key", enter ? "Enter" : key,
                    "text", enter ? "\r" : key,
                    "windowsVirtualKeyCode", enter ? 13 : 0);
            protocol.apply("Input.dispatchKeyEvent", pressed);
            protocol.apply("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", enter ? "Enter" : key));
        });
    }

    /** Replaces the selection in the focused element. */
    public void paste(String text) {
        protocol.apply("Input.insertText", Map.of("text", text));
    }

    public void upload(Path file) {
        JsonNode field = protocol.apply("Runtime.evaluate", Map.of("expression", all("input[type=file]") + "[0]"));
        protocol.apply(
                "DOM.setFileInputFiles",
                Map.of(
                        "files",
                        List.of(file.toString()),
                        "objectId",
                        field.at("/result/objectId").asText()));
    }

    @Override
    public void close() {
        protocol.apply("Page.close", Map.of());
    }
}
