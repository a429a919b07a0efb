package org.skep.pki.authority;

import com.google.protobuf.ByteString;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.pki.UnlockKey;
import org.skep.protocol.Cluster;
import org.skep.protocol.GetUnlockKeyResponse;
import org.skep.store.View;

/** Builds the response to a manager's request for the unlock key. */
final class UnlockKeyResponses {

    private UnlockKeyResponses() {}

    static GetUnlockKeyResponse toResponse(View view) {
        Cluster cluster = cluster(view);
        GetUnlockKeyResponse.Builder response =
                GetUnlockKeyResponse.newBuilder().setVersion(cluster.getMeta().getVersion());
        UnlockKey.of(cluster).ifPresent(key -> response.setUnlockKey(ByteString.copyFrom(key.bytes())));
        return response.build();
    }

    /** @throws SkepException {@code NO_LEADER} if this manager has not received the cluster object yet */
    static Cluster cluster(View view) {
        return view.cluster()
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NO_LEADER,
                        "this manager has not received the cluster state yet",
                        "try again, or use another manager"));
    }
}
