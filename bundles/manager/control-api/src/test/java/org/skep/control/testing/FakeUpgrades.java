package org.skep.control.testing;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.skep.api.SkepException;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.upgrade.Release;
import org.skep.protocol.upgrade.Upgrade;

/** Fake upgrades. An archive is text such as {@code skep 2.0.0}, and the swarm starts at version 1.0.0. */
public final class FakeUpgrades {

    public Upgrade upgrade = Upgrade.getDefaultInstance();

    FakeUpgrades(FakeLeader leader) {
        // A request without a release is a rollback.
        leader.on(
                ControlGrpc.getBeginUpgradeMethod(),
                request -> begin(request.getVersion().isEmpty() ? upgrade.getFrom() : request));
    }

    static Release take(InputStream archive, byte[] signature) {
        try {
            String text = new String(archive.readAllBytes());
            if (!text.startsWith("skep ")) {
                throw SkepException.user("ARCHIVE_INVALID", "this is no archive of Skep", "");
            }
            return Release.newBuilder()
                    .setVersion(text.substring(5))
                    .setSignature(ByteString.copyFrom(signature))
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Upgrade begin(Release release) {
        upgrade = Upgrade.newBuilder()
                .setTo(release)
                .setFrom(Release.newBuilder().setVersion("1.0.0"))
                .build();
        return upgrade;
    }
}
