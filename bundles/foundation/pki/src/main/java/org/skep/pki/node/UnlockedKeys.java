package org.skep.pki.node;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.pki.UnlockKey;

/**
 * All secrets of this node, decrypted.
 *
 * @param stateKey the data encryption key, used by {@link AesStateCipher}
 * @param earlierKeys state keys from before rotations, newest first
 * @param unlockKey the unlock key that encrypts the state key on disk; empty to store the state key unencrypted
 * @param version the version of the cluster object that was last applied; older versions are ignored
 */
record UnlockedKeys(
        NodeCredential credential,
        byte[] stateKey,
        List<byte[]> earlierKeys,
        Optional<UnlockKey> unlockKey,
        long version) {

    UnlockedKeys(NodeCredential credential, byte[] stateKey, Optional<UnlockKey> unlockKey, long version) {
        this(credential, stateKey, List.of(), unlockKey, version);
    }

    UnlockedKeys withCredential(NodeCredential next) {
        return new UnlockedKeys(next, stateKey, earlierKeys, unlockKey, version);
    }

    /**
     * Returns these keys with another unlock key. A new unlock key also rotates the state key, because an old copy of
     * the key file would reveal the current state key.
     */
    UnlockedKeys lockedWith(Optional<UnlockKey> next, long nextVersion) {
        if (next.isEmpty() || next.equals(unlockKey)) {
            return new UnlockedKeys(credential, stateKey, earlierKeys, next, nextVersion);
        }
        List<byte[]> earlier =
                Stream.concat(Stream.of(stateKey), earlierKeys.stream()).toList();
        return new UnlockedKeys(credential, AesStateCipher.randomKey(), earlier, next, nextVersion);
    }

    @Override
    public String toString() {
        return "OpenKeys[" + credential.identity() + "]";
    }
}
