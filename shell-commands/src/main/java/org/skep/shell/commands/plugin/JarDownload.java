package org.skep.shell.commands.plugin;

import com.google.protobuf.ByteString;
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
import org.skep.api.util.RequestMemory;

/** Downloads a file within limits on size and time. Follows no redirect from HTTPS to HTTP. */
record JarDownload(URI url, int maxBytes, Duration timeout) {

    byte[] run() throws InterruptedException {
        ByteString.Output content = ByteString.newOutput();
        CompletableFuture<SkepException> refusal = new CompletableFuture<>();
        RequestMemory memory = RequestMemory.current();
        Consumer<byte[]> append = chunk -> {
            try {
                if (content.size() + chunk.length > maxBytes) {
                    throw failure("the file has more than " + maxBytes + " bytes");
                }
                // The buffer grows by half, and is copied into one array at the end.
                memory.reserve(5L * chunk.length / 2);
                content.write(chunk, 0, chunk.length);
            } catch (SkepException e) {
                refusal.complete(e);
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
            CompletableFuture.anyOf(response, refusal).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (refusal.isDone()) {
                throw refusal.get();
            }
            if (response.get().statusCode() == 401) {
                throw failure(
                        "the server requires a login, which Skep cannot send", "download the file, and pass the file");
            }
            if (response.get().statusCode() != 200) {
                throw failure(
                        "the server responded with status " + response.get().statusCode());
            }
            return content.toByteString().toByteArray();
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
