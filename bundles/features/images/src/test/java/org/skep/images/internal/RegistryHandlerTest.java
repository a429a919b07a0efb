package org.skep.images.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryHandlerTest extends ImageStoreFixture {

    private static final String UPLOADS = "/v2/team/app/blobs/uploads/";
    private static final byte[] LAYER = bytes("0123456789");
    private static final String DIGEST = Blob.of(LAYER).digest();

    private final RegistryLoginTable logins = new RegistryLoginTable();
    private final RegistryLoginTable.ActiveLogin login = logins.create("127.0.0.1:1");
    private boolean worker;

    private FakeExchange send(String request, Map<String, String> headers, InputStream body) throws IOException {
        Map<String, String> all = new HashMap<>(Map.of("Authorization", login.authorization()));
        all.putAll(headers);
        FakeExchange exchange = new FakeExchange(request.split(" ")[0], request.split(" ")[1], all, body);
        RegistryHandler handler = worker
                ? new RegistryHandler(logins, () -> new RemoteImages(List.copyOf(managers)), Optional::empty)
                : new RegistryHandler(
                        logins, () -> first.store, () -> Optional.of(new PushHandler(first.store, first.uploads)));
        handler.handle(exchange);
        return exchange;
    }

    private FakeExchange send(String request, Map<String, String> headers, String body) throws IOException {
        return send(request, headers, new ByteArrayInputStream(bytes(body)));
    }

    private FakeExchange send(String request, byte[] body) throws IOException {
        return send(request, Map.of(), new ByteArrayInputStream(body));
    }

    private FakeExchange send(String request) throws IOException {
        return send(request, new byte[0]);
    }

    private String openUpload() throws IOException {
        return send("POST " + UPLOADS).responseHeaders.get("Location");
    }

    @Test
    void requiresAnOpenLogin() throws IOException {
        assertThat(send("GET /v2/").status).isEqualTo(200);
        FakeExchange wrong = send("GET /v2/", Map.of("Authorization", "Basic c2tlcDp4"), "");
        assertThat(wrong.error()).isEqualTo("401 UNAUTHORIZED");
        assertThat(wrong.responseHeaders).containsKey("WWW-Authenticate");

        login.close();

        assertThat(send("GET /v2/").status).isEqualTo(401);
    }

    @Test
    void checksAUsersLoginForEachRequest() throws IOException {
        AtomicBoolean allowed = new AtomicBoolean(true);
        Map<String, String> ann = userLogin(allowed::get);
        Map<String, String> bob = userLogin(() -> true);
        assertThat(send("GET /v2/", ann, "").status).isEqualTo(200);

        allowed.set(false);

        assertThat(send("GET /v2/", ann, "").status).isEqualTo(401);
        assertThat(send("GET /v2/", bob, "").status).isEqualTo(200);
    }

    @Test
    void limitsTheLoginsOfUsers() throws IOException {
        Map<String, String> oldest = userLogin(() -> true);
        for (int i = 0; i < RegistryLoginTable.MAX_USER_LOGINS; i++) {
            userLogin(() -> true);
        }

        assertThat(send("GET /v2/", oldest, "").status).isEqualTo(401);
        assertThat(send("GET /v2/").status).as("the login of a transfer").isEqualTo(200);
    }

    private Map<String, String> userLogin(BooleanSupplier isValid) {
        return Map.of(
                "Authorization", logins.createForUser("127.0.0.1:1", isValid).authorization());
    }

    @Test
    void acceptsChunksOnlyInOrder() throws IOException {
        String upload = openUpload();

        FakeExchange chunk = send("PATCH " + upload, Map.of("Content-Range", "0-3"), "0123");
        FakeExchange early = send("PATCH " + upload, Map.of("Content-Range", "6-9"), "6789");
        FakeExchange last = send("PUT " + upload + "?digest=" + DIGEST, bytes("456789"));

        assertThat(List.of(chunk.status, early.status, last.status)).containsExactly(202, 416, 201);
        assertThat(early.responseHeaders).containsEntry("Range", "0-3");
        assertThat(send("GET " + last.responseHeaders.get("Location")).text()).isEqualTo("0123456789");
    }

    @Test
    void servesHeadersRangesAndMounts() throws IOException {
        assertThat(send("POST " + UPLOADS + "?mount=" + DIGEST).status).isEqualTo(202);
        assertThat(send("POST " + UPLOADS + "?digest=" + DIGEST, LAYER).status).isEqualTo(201);
        String blob = "/v2/other/blobs/" + DIGEST;

        FakeExchange head = send("HEAD " + blob);
        FakeExchange range = send("GET " + blob, Map.of("Range", "bytes=7-"), "");

        assertThat(head.responseHeaders).containsEntry("Content-Length", "10");
        assertThat(head.text()).isEmpty();
        assertThat(range.status + " " + range.text()).isEqualTo("206 789");
        assertThat(range.responseHeaders).containsEntry("Content-Range", "bytes 7-9/10");
        assertThat(send("GET " + blob, Map.of("Range", "bytes=10-"), "").status).isEqualTo(416);
        assertThat(send("POST " + UPLOADS + "?mount=" + DIGEST).status).isEqualTo(201);
    }

    @Test
    void discardsAnUploadWithAWrongDigest() throws IOException {
        FakeExchange put = send("PUT " + openUpload() + "?digest=" + DIGEST, bytes("other"));

        assertThat(put.error()).isEqualTo("400 DIGEST_INVALID");
        assertThat(directory.resolve("m1")).isEmptyDirectory();
    }

    @Test
    void discardsInterruptedAndAbandonedUploads() throws IOException {
        String interrupted = openUpload();
        String abandoned = openUpload();
        InputStream broken = InputStream.nullInputStream();
        broken.close();

        assertThat(send("PATCH " + interrupted, Map.of(), broken).error()).isEqualTo("400 BLOB_UPLOAD_INVALID");
        first.uploads.discardIdle();
        assertThat(send("GET " + abandoned).status).isEqualTo(204);
        now = now.plus(Duration.ofMinutes(11));
        first.uploads.discardIdle();

        assertThat(send("GET " + abandoned).error()).isEqualTo("404 BLOB_UPLOAD_UNKNOWN");
        assertThat(directory.resolve("m1")).isEmptyDirectory();
    }

    @Test
    void deniesAnUploadBeyondTheQuota() throws IOException {
        swarm.set(ImageSettings.QUOTA, "15");
        String upload = openUpload();
        send("PATCH " + upload, LAYER);

        assertThat(send("PATCH " + upload, LAYER).error()).isEqualTo("403 DENIED");
        InputStream cancelled = InputStream.nullInputStream();
        cancelled.close();
        assertThat(send("PATCH " + openUpload(), Map.of(), cancelled).error()).isEqualTo("400 BLOB_UPLOAD_INVALID");

        assertThat(login.failure().orElseThrow()).hasMessageContaining("quota of 15B");
        assertThat(send("POST " + UPLOADS + "?digest=" + DIGEST, LAYER).status)
                .as("the failed upload no longer counts")
                .isEqualTo(201);
    }

    @Test
    void keepsTheBytesOfAManifestAndListsItsTags() throws IOException {
        first.upload(CONFIG);
        byte[] manifest = manifest(first.upload(LAYER));
        for (String tag : List.of("c", "a", "b")) {
            assertThat(send("PUT /v2/app/manifests/" + tag, manifest).status).isEqualTo(201);
        }

        FakeExchange read = send("GET /v2/app/manifests/a");
        FakeExchange page = send("GET /v2/app/tags/list?n=1&last=a");

        assertThat(read.response.toByteArray()).isEqualTo(manifest);
        assertThat(read.responseHeaders)
                .containsEntry("Content-Type", Manifest.OCI_MANIFEST)
                .containsEntry("Docker-Content-Digest", Blob.of(manifest).digest());
        assertThat(page.text()).isEqualTo("{\"name\":\"app\",\"tags\":[\"b\"]}\n");
        assertThat(page.responseHeaders).containsEntry("Link", "</v2/app/tags/list?n=1&last=b>; rel=\"next\"");
    }

    @Test
    void rejectsInvalidManifests() throws Exception {
        first.upload(CONFIG);
        String put = "PUT /v2/app/manifests/";

        assertThat(send(put + "1", bytes("{")).error()).isEqualTo("400 MANIFEST_INVALID");
        assertThat(send(put + "1", manifest(Blob.of(LAYER))).error()).isEqualTo("400 MANIFEST_BLOB_UNKNOWN");
        first.upload(LAYER);
        assertThat(send(put + "1", manifest(new Blob(DIGEST, 11))).error()).isEqualTo("400 MANIFEST_INVALID");
        assertThat(send(put + DIGEST, manifest(Blob.of(LAYER))).error()).isEqualTo("400 DIGEST_INVALID");
        assertThat(catalog.list()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "GET /v2/App/manifests/1, 400 NAME_INVALID",
        "GET /v2/app/manifests/1, 404 MANIFEST_UNKNOWN",
        "GET /v2/app/blobs/sha256:12, 400 DIGEST_INVALID",
        "GET /v2/app/tags/list, 404 NAME_UNKNOWN",
        "DELETE /v2/app/manifests/1, 405 UNSUPPORTED"
    })
    void reportsErrorsWithOciCodes(String request, String error) throws IOException {
        assertThat(send(request).error()).isEqualTo(error);
    }

    @Test
    void workerServesPullsButNoPushes() throws Exception {
        push("app:1", LAYER);
        worker = true;

        assertThat(send("GET /v2/app/manifests/1").text()).contains(DIGEST);
        assertThat(send("GET /v2/app/blobs/" + DIGEST).text()).isEqualTo("0123456789");
        assertThat(send("GET /v2/app/manifests/2").error()).isEqualTo("404 MANIFEST_UNKNOWN");
        assertThat(send("POST " + UPLOADS).error()).isEqualTo("403 DENIED");
        managers.forEach(manager -> manager.remainingCalls = 0);
        assertThat(send("GET /v2/app/blobs/" + DIGEST).error()).isEqualTo("503 UNAVAILABLE");
    }

    @Test
    void keepsALayerThatAPushHasFoundWhenItsEarlierImageIsRemoved() throws Exception {
        push("app:1", LAYER);
        assertThat(send("HEAD /v2/app/blobs/" + DIGEST).status).isEqualTo(200);
        first.synchronize();
        catalog.prune(true, false);
        first.synchronize();
        assertThat(List.of(first.has(LAYER), first.has(CONFIG))).containsExactly(true, false);

        first.upload(CONFIG);
        assertThat(send("PUT /v2/app/manifests/2", manifest(Blob.of(LAYER))).status)
                .isEqualTo(201);
        first.synchronize();
        catalog.prune(true, false);
        first.synchronize();
        assertThat(directory.resolve("m1")).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PATCH", "PUT"})
    void uploadThatIsInterruptedMidwayLeavesNoDataAndFreesItsQuota(String method) throws IOException {
        swarm.set(ImageSettings.QUOTA, "100000");
        InputStream broken = InputStream.nullInputStream();
        broken.close();
        byte[] layer = new byte[90_000];
        String query = "?digest=" + Blob.of(layer).digest();
        InputStream body = new SequenceInputStream(new ByteArrayInputStream(layer, 0, 80_000), broken);

        FakeExchange interrupted = send(method + " " + openUpload() + query, Map.of(), body);

        assertThat(interrupted.error()).isEqualTo("400 BLOB_UPLOAD_INVALID");
        assertThat(interrupted.text()).contains("the upload was interrupted");
        assertThat(directory.resolve("m1")).isEmptyDirectory();
        assertThat(send("PUT " + openUpload() + query, layer).status).isEqualTo(201);
    }
}
