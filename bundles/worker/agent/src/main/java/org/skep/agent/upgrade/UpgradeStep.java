package org.skep.agent.upgrade;

import org.skep.agent.support.ArtifactFetcher;
import org.skep.api.SkepException;
import org.skep.daemon.SkepVersions;
import org.skep.protocol.session.WorkerSession;
import org.skep.protocol.upgrade.HostVersion;
import org.skep.protocol.upgrade.NextVersion;
import org.skep.protocol.upgrade.Release;
import org.skep.rpc.Download;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One upgrade pass: downloads the requested version, and restarts the daemon with that version if the manager requests
 * the restart.
 */
record UpgradeStep(SkepVersions versions, String runningVersion, WorkerSession session) {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeStep.class);

    /** Error messages are truncated, because they become part of the node description, whose size is limited. */
    private static final int MAX_PROBLEM_LENGTH = 300;

    HostVersion run(NextVersion desired) throws InterruptedException {
        String version = desired.getRelease().getVersion();
        if (version.isEmpty()) {
            return HostVersion.getDefaultInstance();
        }
        try {
            if (version.equals(runningVersion)) {
                // The requested version is already running, so goOn does not restart the daemon. The call only clears
                // the record of an earlier rollback.
                versions.goOn(version);
                return HostVersion.getDefaultInstance();
            }
            downloadRelease(desired.getRelease());
            String rollbackReason = versions.trouble(version);
            if (!rollbackReason.isEmpty()) {
                return problem(rollbackReason);
            }
            if (desired.getNow()) {
                // The manager requests the switch now. goOn restarts the daemon with the new version.
                versions.goOn(version);
            }
            return HostVersion.newBuilder().setReady(version).build();
        } catch (SkepException e) {
            return problem(e.line());
        }
    }

    private static HostVersion problem(String text) {
        return HostVersion.newBuilder()
                .setProblem(text.substring(0, Math.min(MAX_PROBLEM_LENGTH, text.length())))
                .build();
    }

    private void downloadRelease(Release release) throws InterruptedException {
        String digest = release.getArchive().getDigest();
        if (versions.has(release.getVersion(), digest)) {
            return;
        }
        if (digest.isEmpty()) {
            throw SkepException.state(
                    "VERSION_MISSING",
                    release.getVersion() + " is not on this host, and the managers have no archive of it",
                    "upload the archive with: swarm upgrade skep-" + release.getVersion() + ".tar.gz");
        }
        Download download = new Download(release.getArchive(), new ArtifactFetcher(session));
        String version = versions.unpack(digest, release.getSignature().toByteArray(), download::writeTo);
        if (!version.equals(release.getVersion())) {
            throw SkepException.state(
                    "VERSION_OTHER",
                    "the archive for version " + release.getVersion() + " contains version " + version,
                    "");
        }
        LOG.info("Downloaded version {} from the swarm", version);
    }
}
