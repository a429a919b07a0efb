package org.skep.itests;

import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

/** A signed-in session of the dashboard, without a browser. */
record DashboardClient(String address, String cookie) {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static DashboardClient signIn(SkepNode node, String user, Path key) throws Exception {
        String[] link = node.sshAs(user, key, "", "ui").expectSuccess().strip().split("/#");
        HttpResponse<String> response = new DashboardClient(link[0], "none=none").post("/enter", link[1]);
        return new DashboardClient(
                link[0],
                response.headers().firstValue("Set-Cookie").orElseThrow().split(";")[0]);
    }

    HttpResponse<String> post(String path, String body) throws Exception {
        return HTTP.send(
                request(path).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the lines of the response as they arrive. Closing the stream ends the request. */
    Stream<String> get(String path) throws Exception {
        return HTTP.send(request(path).build(), HttpResponse.BodyHandlers.ofLines())
                .body();
    }

    /** Returns the messages of a WebSocket as they arrive, for at most a minute. Closing the stream ends the connection. */
    Stream<String> socket(String path) {
        BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        WebSocket socket = HTTP.newWebSocketBuilder()
                .header("Cookie", cookie)
                .buildAsync(URI.create(address.replaceFirst("^http", "ws") + path), new WebSocket.Listener() {
                    private final StringBuilder text = new StringBuilder();

                    @Override
                    public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
                        text.append(data);
                        if (last) {
                            messages.add(text.toString());
                            text.setLength(0);
                        }
                        from.request(1);
                        return null;
                    }
                })
                .join();
        Instant deadline = Instant.now().plusSeconds(60);
        return Stream.generate(() -> await().atMost(Duration.ofMinutes(1)).until(messages::poll, Objects::nonNull))
                .takeWhile(any -> Instant.now().isBefore(deadline))
                .onClose(socket::abort);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(address + path))
                .header("Skep-Page", "1")
                .header("Cookie", cookie);
    }
}
