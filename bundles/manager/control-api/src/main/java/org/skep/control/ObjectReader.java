package org.skep.control;

import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.Reference;

/** Reads the objects of one kind from the leader. */
public abstract class ObjectReader<T> {

    final LeaderStub api;
    private final Supplier<List<T>> list;
    private final MethodDescriptor<Reference, T> get;

    <P> ObjectReader(
            LeaderStub api,
            MethodDescriptor<ListRequest, P> list,
            Function<P, List<T>> items,
            MethodDescriptor<Reference, T> get) {
        this.api = api;
        this.list = () -> api.list(list, ListRequest.getDefaultInstance(), items);
        this.get = get;
    }

    public List<T> list() {
        return list.get();
    }

    /** @param reference a full ID, an exact name, or a unique prefix of an ID */
    public T get(String reference) {
        return api.call(get, LeaderStub.reference(reference));
    }
}
