package org.skep.control.client;

import java.io.InputStream;
import java.util.function.Supplier;
import org.skep.control.LeaderStub;
import org.skep.control.Upgrades;
import org.skep.control.server.cluster.UpgradeOperations;
import org.skep.protocol.upgrade.Release;
import org.skep.protocol.upgrade.Upgrade;

/**
 * Implements {@link Upgrades} with calls to the leader.
 *
 * @param local stores and replicates release archives on this manager
 */
record UpgradesClient(LeaderStub api, Supplier<UpgradeOperations> local) implements Upgrades {

    /** Stores an uploaded release archive on this manager. */
    @Override
    public Release take(InputStream archive, byte[] signature) {
        return local.get().storeArchive(archive, signature);
    }

    @Override
    public Upgrade begin(Release release) {
        local.get().replicate(release);
        return api.call(leader -> leader.beginUpgrade(release));
    }
}
