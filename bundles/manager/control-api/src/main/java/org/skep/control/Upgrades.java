package org.skep.control;

import java.io.InputStream;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.skep.protocol.upgrade.Release;
import org.skep.protocol.upgrade.Upgrade;

/**
 * Upgrades Skep on all nodes. Each node reports its progress in the node description.
 *
 * @param storeArchive stores an archive with its signature on this manager
 * @param replicate replicates a stored archive to the other managers
 */
public record Upgrades(
        LeaderStub api, BiFunction<InputStream, byte[], Release> storeArchive, Consumer<Release> replicate) {

    /**
     * Uploads a release archive: stores the archive on this manager and checks that this node can run it. No upgrade
     * starts yet.
     *
     * @param signature the archive's signature; empty if the archive is not signed
     * @return the release, which {@link #begin} accepts for ten minutes
     * @throws org.skep.api.SkepException {@code ARCHIVE_INVALID} or {@code ARCHIVE_UNSIGNED}
     */
    public Release take(InputStream archive, byte[] signature) {
        return storeArchive.apply(archive, signature);
    }

    /**
     * Starts a rolling upgrade of all nodes. If this method fails, the swarm is unchanged.
     *
     * @throws org.skep.api.SkepException {@code UP_TO_DATE} if all nodes already run the release; {@code TOO_OLD} if a
     *     node runs a version without automatic upgrades; {@code TOO_FEW_COPIES} if the archive cannot be replicated to
     *     a majority of the managers; {@code NO_WAY_BACK} if the release is a downgrade that cannot read the current
     *     format of the cluster state
     */
    public Upgrade begin(Release release) {
        replicate.accept(release);
        return api.call(leader -> leader.beginUpgrade(release));
    }
}
