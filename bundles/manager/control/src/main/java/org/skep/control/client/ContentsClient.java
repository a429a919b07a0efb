package org.skep.control.client;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.skep.control.Contents;
import org.skep.control.LeaderStub;
import org.skep.control.server.content.ContentMethods;
import org.skep.protocol.Version;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentList;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.RelabelRequest;
import org.skep.protocol.control.UpdateContentRequest;
import org.skep.protocol.revision.Requester;

/** Implements {@link Contents} with calls to the leader. */
record ContentsClient<T, S, L>(LeaderStub api, ContentMethods<T, S, L> methods) implements Contents<T, S> {

    @Override
    public List<T> list() {
        return api.list(methods.list(), ListRequest.getDefaultInstance(), methods.fromChunk());
    }

    @Override
    public T get(String reference) {
        return api.call(methods.get(), LeaderStub.reference(reference));
    }

    @Override
    public T create(S spec) {
        return api.call(methods.create(), spec);
    }

    @Override
    public void remove(String reference) {
        api.call(methods.remove(), LeaderStub.reference(methods.id().apply(get(reference))));
    }

    @Override
    public ContentUpdate update(String id, long lastSeenVersion, ByteString data, Requester by) {
        return api.call(
                methods.update(), change(id, lastSeenVersion, by).setData(data).build());
    }

    @Override
    public ContentUpdate rollback(String id, long lastSeenVersion, OptionalLong targetVersion, Requester by) {
        return api.call(
                methods.update(),
                change(id, lastSeenVersion, by)
                        .setRollbackTo(targetVersion.orElse(0))
                        .build());
    }

    private static UpdateContentRequest.Builder change(String id, long lastSeenVersion, Requester by) {
        return UpdateContentRequest.newBuilder()
                .setId(id)
                .setAfter(lastSeenVersion)
                .setBy(by);
    }

    @Override
    public void relabel(String id, long version, Map<String, String> labels, ByteString data) {
        api.call(
                methods.relabel(),
                RelabelRequest.newBuilder()
                        .setId(id)
                        .setVersion(Version.newBuilder().setIndex(version))
                        .putAllLabels(labels)
                        .setData(data)
                        .build());
    }

    @Override
    public List<Content> history(String reference) {
        return api.list(methods.history(), LeaderStub.reference(reference), ContentList::getContentsList);
    }
}
