package org.skep.control.client;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.OptionalLong;
import org.skep.protocol.Version;
import org.skep.protocol.control.RelabelRequest;
import org.skep.protocol.control.UpdateContentRequest;
import org.skep.protocol.revision.Requester;

/** Builds the requests that update, roll back and relabel secrets and configs. */
final class ContentRequests {

    private ContentRequests() {}

    static UpdateContentRequest update(String id, long expectedVersionNumber, ByteString data, Requester by) {
        return request(id, expectedVersionNumber, by).setData(data).build();
    }

    static UpdateContentRequest rollback(
            String id, long expectedVersionNumber, OptionalLong targetVersionNumber, Requester by) {
        return request(id, expectedVersionNumber, by)
                .setRollbackTo(targetVersionNumber.orElse(0))
                .build();
    }

    static RelabelRequest relabel(String id, long version, Map<String, String> labels, ByteString data) {
        return RelabelRequest.newBuilder()
                .setId(id)
                .setVersion(Version.newBuilder().setIndex(version))
                .putAllLabels(labels)
                .setData(data)
                .build();
    }

    private static UpdateContentRequest.Builder request(String id, long expectedVersionNumber, Requester by) {
        return UpdateContentRequest.newBuilder()
                .setId(id)
                .setAfter(expectedVersionNumber)
                .setBy(by);
    }
}
