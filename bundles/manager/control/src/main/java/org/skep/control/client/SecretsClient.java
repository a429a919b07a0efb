package org.skep.control.client;

import static org.skep.control.LeaderStub.reference;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.skep.control.LeaderStub;
import org.skep.control.Secrets;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentList;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.SecretList;
import org.skep.protocol.revision.Requester;

/** Implements {@link Secrets} with calls to the leader. */
record SecretsClient(LeaderStub api) implements Secrets {

    @Override
    public List<Secret> list() {
        return api.list(leader -> leader.listSecrets(ListRequest.getDefaultInstance()), SecretList::getSecretsList);
    }

    @Override
    public Secret get(String reference) {
        return api.call(leader -> leader.getSecret(reference(reference)));
    }

    @Override
    public Secret create(SecretSpec spec) {
        return api.call(leader -> leader.createSecret(spec));
    }

    @Override
    public void remove(String reference) {
        String id = get(reference).getId();
        api.call(leader -> leader.removeSecret(reference(id)));
    }

    @Override
    public ContentUpdate update(String id, long expectedVersionNumber, ByteString data, Requester by) {
        return api.call(leader -> leader.updateSecret(ContentRequests.update(id, expectedVersionNumber, data, by)));
    }

    @Override
    public ContentUpdate rollback(
            String id, long expectedVersionNumber, OptionalLong targetVersionNumber, Requester by) {
        return api.call(leader ->
                leader.updateSecret(ContentRequests.rollback(id, expectedVersionNumber, targetVersionNumber, by)));
    }

    @Override
    public void relabel(String id, long version, Map<String, String> labels, ByteString data) {
        api.call(leader -> leader.relabelSecret(ContentRequests.relabel(id, version, labels, data)));
    }

    @Override
    public List<Content> history(String reference) {
        return api.list(leader -> leader.getSecretHistory(reference(reference)), ContentList::getContentsList);
    }
}
