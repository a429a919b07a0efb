package org.skep.images.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;
import org.skep.images.SwarmImages;
import org.skep.protocol.ServiceSpec;
import org.skep.rpc.ChunkReader;

class ManagerImageStoreTest extends ImageStoreFixture {

    private static final byte[] OLD = bytes("old layer");
    private static final byte[] NEW = bytes("new layer");

    private List<SwarmImageName> names() throws InterruptedException {
        return catalog.list().stream().map(SwarmImages.StoredImage::name).toList();
    }

    @Test
    void commitsOnlyWithAMajority() throws Exception {
        managers.get(1).remainingCalls = 0;
        SwarmImageName stored = push("app:1", OLD);
        assertThat(managers.get(2).has(OLD)).isTrue();
        assertThat(catalog.list().get(0).platforms()).containsExactly("linux/arm64");

        managers.get(2).remainingCalls = 0;

        assertThatThrownBy(() -> push("app:1", NEW)).hasMessageStartingWith("only 1 of 3 managers");
        assertThat(names()).containsExactly(stored);
    }

    @Test
    void managerFetchesMissingBlobsAfterThePushingManagerIsLost() throws Exception {
        push("app:1", OLD);
        TestManager third = managers.get(2);
        assertThat(third.has(OLD)).isFalse();
        first.remainingCalls = 0;

        assertThat(third.synchronize()).isEmpty();

        assertThat(third.has(OLD)).isTrue();
    }

    @Test
    void downloadContinuesAtAnotherManager() throws Exception {
        byte[] layer = new byte[5 * ChunkReader.CHUNK_BYTES + 7];
        new Random(1).nextBytes(layer);
        push("app:1", layer);
        first.remainingCalls = 2;
        ByteArrayOutputStream copy = new ByteArrayOutputStream();

        new RemoteImages(List.copyOf(managers)).copyBlob(Blob.of(layer).digest(), 3, layer.length - 3, copy);

        assertThat(copy.toByteArray()).isEqualTo(Arrays.copyOfRange(layer, 3, layer.length));
    }

    @Test
    void reserveAppliesToUploadsAndCopies() throws Exception {
        push("app:1", OLD);
        first.freeBytes = 2L << 30;
        managers.get(2).freeBytes = 2L << 30;

        assertThatThrownBy(() -> first.upload(NEW)).hasMessageContaining("reserve of 2GiB");
        assertThat(managers.get(2).synchronize()).isNotEmpty();
        assertThat(managers.get(2).has(OLD)).isFalse();
    }

    @Test
    void rejectsInvalidSettings() {
        ImageSettings settings = new ImageSettings();

        assertThatThrownBy(() -> settings.validate(ImageSettings.QUOTA, "lots")).hasMessage("invalid quota: \"lots\"");
        assertThatThrownBy(() -> settings.validate(ImageSettings.RESERVE, "0")).hasMessage("invalid reserve: \"0\"");
    }

    @Test
    void removalFreesBlobsOnlyWithACurrentState() throws Exception {
        push("app:1", OLD);
        push("app:2", NEW);
        first.synchronize();
        catalog.remove(SwarmImageName.parse("app:1"), false);

        swarm.loseLeader();
        assertThat(first.synchronize()).isNotEmpty();
        assertThat(first.has(OLD)).isTrue();

        swarm.electLeader();
        assertThat(first.synchronize()).isEmpty();
        assertThat(List.of(first.has(OLD), first.has(NEW), first.has(CONFIG))).containsExactly(false, true, true);
    }

    @Test
    void keepsBlobsOfAnUnfinishedPushForTheGracePeriod() throws Exception {
        push("app:1", OLD);
        first.synchronize();
        first.upload(NEW);
        first.store.blobs().hold("unfinished", List.of(Blob.of(OLD)));
        catalog.remove(SwarmImageName.parse("app:1"), false);

        first.synchronize();
        assertThat(List.of(first.has(OLD), first.has(NEW))).containsOnly(true);

        now = now.plus(BlobDirectory.GRACE_PERIOD).plusSeconds(1);
        first.synchronize();
        assertThat(directory.resolve("m1")).isEmptyDirectory();
    }

    @Test
    void keepsImagesThatServicesAndRevisionsUse() throws Exception {
        SwarmImageName previous = push("app", OLD);
        SwarmImageName current = push("app", NEW);
        uses.add(new ImageUse(previous, "web", false));
        uses.add(new ImageUse(current, "web", true));
        swarm.advance(Duration.ofHours(2));

        catalog.removeExpired();
        assertThat(catalog.prune(true, false)).isEmpty();
        assertThatThrownBy(() -> catalog.remove(current, true)).hasMessageEndingWith("in use by service web");
        assertThatThrownBy(() -> catalog.remove(previous, false)).hasMessageContaining("an earlier revision");
        assertThat(names()).hasSize(2);

        catalog.remove(previous, true);
        assertThat(names()).containsExactly(current);
    }

    @Test
    void keepsTheImageOfAPreStartStep() throws Exception {
        SwarmImageName migration = push("migration", OLD);
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getAnnotationsBuilder().setName("web");
        spec.getTaskBuilder().getContainerBuilder().setImage("nginx");
        spec.getTaskBuilder().addPreStartBuilder().setImage(migration.toString());
        spec.getTaskBuilder().addPreStartBuilder().setImage("skep.internal/migration");
        uses.addAll(ImageUse.of(spec.build(), true));

        assertThat(catalog.prune(true, false)).isEmpty();
        assertThat(catalog.list().get(0).services()).containsExactly("web");
    }

    @Test
    void untaggedImagesExpireAndTaggedImagesNeedPruneAll() throws Exception {
        push("app", OLD);
        SwarmImageName tagged = push("app", NEW);
        catalog.removeExpired();
        assertThat(catalog.prune(false, true)).hasSize(1);
        assertThat(names()).hasSize(2);

        swarm.advance(Duration.ofHours(2));
        catalog.removeExpired();
        assertThat(names()).containsExactly(tagged);

        catalog.prune(true, false);
        assertThat(names()).isEmpty();
    }

    @Test
    void removesOnlyTheTagOfAnImageWithSeveralTags() throws Exception {
        push("app:1", OLD);
        SwarmImageName latest = push("app", OLD);
        uses.add(new ImageUse(latest, "web", true));

        catalog.remove(SwarmImageName.parse("app:1"), false);

        assertThat(names()).containsExactly(latest);
    }

    @Test
    void indexKeepsItsManifestsUntilItIsRemoved() throws Exception {
        first.upload(CONFIG);
        byte[] child = manifest(first.upload(OLD));
        String digest = Blob.of(child).digest();
        byte[] index = bytes("{\"schemaVersion\":2,\"manifests\":[" + descriptor(Blob.of(child)) + "]}");
        assertThatThrownBy(() -> first.store.putManifest("app", "1", Manifest.OCI_INDEX, index))
                .hasMessageContaining("not stored");
        first.store.putManifest("app", digest, "", child);
        first.store.putManifest("app", "1", Manifest.OCI_INDEX, index);

        assertThat(catalog.prune(false, false)).isEmpty();
        assertThat(names()).extracting(SwarmImageName::tag).containsExactly("1");
        assertThat(catalog.find("app", digest)).isPresent();

        catalog.remove(SwarmImageName.parse("app:1"), false);
        assertThat(catalog.find("app", digest)).isEmpty();
    }

    @Test
    void storesNothingAfterTheManagerHasStopped() {
        try (BlobDirectory.Upload running = first.store.startUpload()) {
            first.store.blobs().close();

            assertThatThrownBy(() -> running.write(1)).isInstanceOf(SkepException.class);
            assertThatThrownBy(() -> running.commit(Optional.empty())).isInstanceOf(SkepException.class);
            assertThatThrownBy(first.store::startUpload).isInstanceOf(SkepException.class);
        }
        assertThat(directory.resolve("m1")).isEmptyDirectory();
    }

    @Test
    void countsOnlyCompleteCopiesOnManagersThatRespond() throws Exception {
        String digest = push("app:1", OLD).digest();
        CopyCounter counter = new CopyCounter(first.store);
        managers.get(2).upload(OLD);
        assertThat(counter.count()).isEqualTo(new SwarmImages.Copies(3, Map.of(digest, 2)));

        managers.get(2).synchronize();
        assertThat(counter.count().byDigest()).containsEntry(digest, 3);

        managers.get(1).remainingCalls = 0;
        assertThat(counter.count().byDigest()).containsEntry(digest, 2);
    }

    @Test
    void findsTheImagesThatOnlyALeavingManagerHas() throws Exception {
        push("app:1", OLD);
        LastCopyFinder finder = new LastCopyFinder(first.store, "m1");
        assertThat(finder.find("m1", Set.of("m2", "m3"))).isEmpty();
        assertThat(finder.find("m2", Set.of("m1"))).isEmpty();
        assertThat(finder.find("m1", Set.of("m3"))).containsExactly("image skep.internal/app:1");
        assertThat(finder.find("m2", Set.of("m3"))).containsExactly("image skep.internal/app:1");
        assertThat(finder.find("m3", Set.of())).as("a manager without a copy").isEmpty();

        managers.get(1).remainingCalls = 0;
        assertThat(finder.find("m1", Set.of("m2", "m3"))).hasSize(1);
        assertThat(finder.find("m2", Set.of("m3"))).hasSize(1);

        managers.get(2).synchronize();
        assertThat(finder.find("m1", Set.of("m2", "m3"))).isEmpty();
    }

    @Test
    void doesNotResolveAnImageWhoseBlobsAreGone() throws Exception {
        SwarmImageName image = push("app:1", OLD);
        first.synchronize();
        first.store.blobs().deleteUnused(List.of());
        assertThat(first.store.requireImage(image).getDigest()).isEqualTo(image.digest());

        managers.get(1).synchronize();
        managers.get(1).store.blobs().deleteUnused(List.of());

        assertThatThrownBy(() -> first.store.requireImage(image)).hasMessageStartingWith("no manager has the content");
    }

    @Test
    void replacesDamagedCopies() throws Exception {
        push("app:1", OLD);
        String digest = Blob.of(OLD).digest();
        Path file = directory.resolve("m1").resolve(digest.substring("sha256:".length()));

        Files.write(file, bytes("short"));
        assertThat(first.synchronize()).isEmpty();
        assertThat(file).hasBinaryContent(OLD);

        Files.write(file, bytes("bad layer"));
        assertThatThrownBy(() -> first.store.copyBlob(digest, 0, OLD.length, new ByteArrayOutputStream()))
                .hasMessageEndingWith("is damaged");
        assertThat(first.synchronize()).isEmpty();
        assertThat(file).hasBinaryContent(OLD);
    }

    @Test
    void pullOfAWorkerRemovesADamagedCopy() throws Exception {
        push("app:1", OLD);
        String digest = Blob.of(OLD).digest();
        Files.write(directory.resolve("m1").resolve(digest.substring("sha256:".length())), bytes("bad layer"));
        RemoteImages worker = new RemoteImages(List.copyOf(managers));
        worker.copyBlob(digest, 0, OLD.length, new ByteArrayOutputStream());

        ByteArrayOutputStream retry = new ByteArrayOutputStream();
        worker.copyBlob(digest, 0, OLD.length, retry);

        assertThat(retry.toByteArray()).isEqualTo(OLD);
    }
}
