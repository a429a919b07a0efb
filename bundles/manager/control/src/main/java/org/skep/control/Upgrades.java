package org.skep.control;

import java.io.InputStream;
import org.skep.protocol.upgrade.Release;
import org.skep.protocol.upgrade.Upgrade;

/** Upgrades Skep on all nodes. Each node reports its progress in the node description. */
public interface Upgrades {

    /**
     * Uploads a release archive: stores the archive on this manager and checks that this node can run it. No upgrade
     * starts yet.
     *
     * @param signature the archive's signature; empty if the archive is not signed
     * @return the release, which {@link #begin} accepts for ten minutes
     * @throws org.skep.api.SkepException {@code ARCHIVE_INVALID} or {@code ARCHIVE_UNSIGNED}
     */
    Release take(InputStream archive, byte[] signature);

    /**
     * Starts a rolling upgrade of all nodes. If this method fails, the swarm is unchanged.
     *
     * @throws org.skep.api.SkepException {@code UP_TO_DATE} if all nodes already run the release; {@code TOO_OLD} if a
     *     node runs a version without automatic upgrades; {@code TOO_FEW_COPIES} if the archive cannot be replicated to
     *     a majority of the managers; {@code NO_WAY_BACK} if the release is a downgrade that cannot read the current
     *     format of the cluster state
     */
    Upgrade begin(Release release);
}
