package org.skep.control.client;

import static org.skep.control.LeaderStub.reference;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.skep.control.Configs;
import org.skep.control.LeaderStub;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.control.ConfigList;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentList;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.revision.Requester;

/** Implements {@link Configs} with calls to the leader. */
record ConfigsClient(LeaderStub api) implements Configs {

    @Override
    public List<Config> list() {
        return api.list(leader -> leader.listConfigs(ListRequest.getDefaultInstance()), ConfigList::getConfigsList);
    }

    @Override
    public Config get(String reference) {
        return api.call(leader -> leader.getConfig(reference(reference)));
    }

    @Override
    public Config create(ConfigSpec spec) {
        return api.call(leader -> leader.createConfig(spec));
    }

    @Override
    public void remove(String reference) {
        String id = get(reference).getId();
        api.call(leader -> leader.removeConfig(reference(id)));
    }

    @Override
    public ContentUpdate update(String id, long expectedVersionNumber, ByteString data, Requester by) {
        return api.call(leader -> leader.updateConfig(ContentRequests.update(id, expectedVersionNumber, data, by)));
    }

    @Override
    public ContentUpdate rollback(
            String id, long expectedVersionNumber, OptionalLong targetVersionNumber, Requester by) {
        return api.call(leader ->
                leader.updateConfig(ContentRequests.rollback(id, expectedVersionNumber, targetVersionNumber, by)));
    }

    @Override
    public void relabel(String id, long version, Map<String, String> labels, ByteString data) {
        api.call(leader -> leader.relabelConfig(ContentRequests.relabel(id, version, labels, data)));
    }

    @Override
    public List<Content> history(String reference) {
        return api.list(leader -> leader.getConfigHistory(reference(reference)), ContentList::getContentsList);
    }
}
