package org.skep.pki.node;

import java.util.Optional;
import org.skep.pki.UnlockKey;

/** Applies the swarm's trusted roots and unlock key to this manager's keys on disk. */
public interface ClusterKeys {

    /**
     * Applies the settings from a version of the cluster object. Does nothing on a worker. A follower ignores a version
     * that is not newer than the last applied version, because a starting manager replays old cluster states. The
     * leader also applies an older version: its state is always current, and a Raft log repair may have dropped the
     * newer version.
     *
     * @param roots the trusted root certificates as PEM
     * @param unlockKey the unlock key; empty to store the keys unlocked
     * @param version the version of the cluster object
     * @param isLeader whether this manager is the leader
     * @throws org.skep.api.SkepException {@code KEYS_UNWRITABLE}
     */
    void applyClusterSettings(byte[] roots, Optional<UnlockKey> unlockKey, long version, boolean isLeader);
}
