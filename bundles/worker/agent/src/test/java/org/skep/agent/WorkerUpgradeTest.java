package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.daemon.SkepVersions;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.upgrade.HostVersion;
import org.skep.protocol.upgrade.NextVersion;
import org.skep.protocol.upgrade.Release;
import org.skep.rpc.Download;

/** Tests the upgrade of a worker that runs version 0.1.0. */
class WorkerUpgradeTest extends WorkerTestBase {

    private final Versions versions = new Versions();

    /** The content of a fake archive is its version string. */
    private static final class Versions implements SkepVersions {
        final Map<String, String> unpacked = new ConcurrentHashMap<>();
        final List<String> goneOn = new CopyOnWriteArrayList<>();
        volatile String trouble = "";

        @Override
        public String unpack(String digest, byte[] signature, Archive archive) throws InterruptedException {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            try {
                archive.writeTo(content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            unpacked.put(content.toString(), digest);
            return content.toString();
        }

        @Override
        public boolean has(String version, String digest) {
            return digest.equals(unpacked.get(version));
        }

        @Override
        public int featureLevel(String version) {
            return 0;
        }

        @Override
        public String trouble(String version) {
            return trouble;
        }

        @Override
        public void goOn(String version) {
            goneOn.add(version);
        }
    }

    @BeforeEach
    void registerVersions() {
        eventually("there is a session", manager::connected);
        eventually(
                "the node reports that it is starting", () -> reportedVersion().getStarting());
        loop.execute(() -> version.setVersions(Optional.of(versions)));
        loop.execute(worker::updateDescription);
        eventually(
                "the node no longer reports that it is starting",
                () -> !reportedVersion().getStarting());
    }

    private Release release(String version) {
        ByteString archive = ByteString.copyFromUtf8(version);
        FileReference file = Download.reference(archive.toByteArray());
        manager.files.put(file.getDigest(), archive);
        return Release.newBuilder().setVersion(version).setArchive(file).build();
    }

    private void requestVersion(Release release, boolean now) {
        manager.sendAssignments(AssignmentsMessage.newBuilder()
                .setType(AssignmentsMessage.Type.INCREMENTAL)
                .setNextVersion(NextVersion.newBuilder().setRelease(release).setNow(now))
                .build());
    }

    private HostVersion reportedVersion() {
        return manager.descriptions.getLast().getNextVersion();
    }

    @Test
    void downloadsVersionAndSwitchesOnRequest() {
        Release next = release("0.2.0");
        requestVersion(next, false);
        eventually(
                "the node reports its status",
                () -> reportedVersion().getReady().equals("0.2.0"));
        assertThat(versions.goneOn).isEmpty();

        requestVersion(next, true);
        eventually("the node switches to the version", () -> versions.goneOn.equals(List.of("0.2.0")));
    }

    @Test
    void reportsWhyUpgradeFails() {
        requestVersion(release("0.2.0").toBuilder().setVersion("0.3.0").build(), true);
        eventually(
                "the node reports its status",
                () -> reportedVersion().getProblem().equals("the archive for version 0.3.0 contains version 0.2.0"));
        requestVersion(Release.newBuilder().setVersion("0.0.9").build(), true);
        eventually(
                "the node reports its status",
                () -> reportedVersion()
                        .getProblem()
                        .endsWith("(upload the archive with: swarm upgrade skep-0.0.9.tar.gz)"));
        assertThat(versions.goneOn).isEmpty();
    }

    @Test
    void doesNotRetryFailedVersionUntilSwarmRollsBack() {
        versions.trouble = "it ended before it was ready";
        requestVersion(release("0.2.0"), true);
        eventually(
                "the node reports its status",
                () -> reportedVersion().getProblem().equals(versions.trouble));
        assertThat(versions.goneOn).isEmpty();

        requestVersion(Release.newBuilder().setVersion("0.1.0").build(), false);
        eventually("the recorded failure is cleared", () -> versions.goneOn.equals(List.of("0.1.0")));
        eventually("the node reports its status", () -> reportedVersion().equals(HostVersion.getDefaultInstance()));
    }
}
