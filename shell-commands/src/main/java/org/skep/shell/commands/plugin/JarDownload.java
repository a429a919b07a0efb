package org.skep.shell.commands.plugin;

import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.skep.api.SkepException;

/** Downloads a file within limits on size and time. Follows no redirect from HTTPS to HTTP. */
record JarDownload(URI url, int maxBytes, Duration timeout) {

    byte[] run() throws InterruptedException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        CompletableFuture<Void> tooLarge = new CompletableFuture<>();
        Consumer<byte[]> append = chunk -> {
            if (content.size() + chunk.length > maxBytes) {
                tooLarge.complete(null);
            } else {
                content.writeBytes(chunk);
            }
        };
        CompletableFuture<HttpResponse<Void>> response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build()
                .sendAsync(
                        HttpRequest.newBuilder(url).build(),
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(append)));
        try {
            CompletableFuture.anyOf(response, tooLarge).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (tooLarge.isDone()) {
                throw failure("the file has more than " + maxBytes + " bytes");
            }
            if (response.get().statusCode() == 401) {
                throw failure(
                        "the server requires a login, which Skep cannot send", "download the file, and pass the file");
            }
            if (response.get().statusCode() != 200) {
                throw failure(
                        "the server responded with status " + response.get().statusCode());
            }
            return content.toByteArray();
        } catch (TimeoutException e) {
            throw failure("the download did not finish in " + timeout.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw failure(
                    e.getCause() instanceof ConnectException
                            ? "cannot connect to the host"
                            : e.getCause().getMessage());
        } finally {
            response.cancel(true);
        }
    }

    private SkepException failure(String cause) {
        return failure(cause, "check the address from this manager, or pass a file");
    }

    private SkepException failure(String cause, String hint) {
        return SkepException.external(
                "DOWNLOAD_FAILED", "cannot download " + JarSource.name(url.toString()) + ": " + cause, hint, null);
    }
}
