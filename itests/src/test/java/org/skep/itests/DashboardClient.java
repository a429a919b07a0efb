package org.skep.itests;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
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

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(address + path))
                .header("Skep-Page", "1")
                .header("Cookie", cookie);
    }
}
