package org.skep.pki.node;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.pki.UnlockKey;

/**
 * Everything this node keeps secret, opened.
 *
 * @param stateKey of {@link AesStateCipher}
 * @param earlierKeys state keys before a rotation, the newest first
 * @param lock what to lock the state key with on disk; empty to leave it open
 * @param version of the cluster object that was last followed; an older one has nothing to say
 */
record OpenKeys(
        Credential credential, byte[] stateKey, List<byte[]> earlierKeys, Optional<UnlockKey> lock, long version) {

    OpenKeys(Credential credential, byte[] stateKey, Optional<UnlockKey> lock, long version) {
        this(credential, stateKey, List.of(), lock, version);
    }

    OpenKeys with(Credential next) {
        return new OpenKeys(next, stateKey, earlierKeys, lock, version);
    }

    /** A new unlock key comes with a new state key: a copy of the file from before reveals the present one. */
    OpenKeys lockedWith(Optional<UnlockKey> next, long nextVersion) {
        if (next.isEmpty() || next.equals(lock)) {
            return new OpenKeys(credential, stateKey, earlierKeys, next, nextVersion);
        }
        List<byte[]> earlier =
                Stream.concat(Stream.of(stateKey), earlierKeys.stream()).toList();
        return new OpenKeys(credential, AesStateCipher.randomKey(), earlier, next, nextVersion);
    }

    @Override
    public String toString() {
        return "OpenKeys[" + credential.identity() + "]";
    }
}
