package org.skep.control.client;

import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Replaces the objects in a response with the equal objects in this manager's store, so that a follower holds
 * references instead of a second copy of its state. This happens while each chunk is parsed, because the leader channel
 * buffers all chunks until the list is complete.
 */
record StoredObjectInterceptor(Function<Message, Optional<Message>> findStored) implements ClientInterceptor {

    /** An object is the response, an item of its list, or a field of such an item. */
    private static final int MAX_DEPTH = 2;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        String name = method.getBareMethodName();
        if (!name.startsWith("List") && !name.startsWith("Get")) {
            return next.newCall(method, options);
        }
        MethodDescriptor.Marshaller<A> responses = new MethodDescriptor.Marshaller<A>() {
            @Override
            public InputStream stream(A response) {
                return method.streamResponse(response);
            }

            @Override
            @SuppressWarnings("unchecked") // The result has the type of the response.
            public A parse(InputStream stream) {
                return (A) withStored((Message) method.parseResponse(stream), MAX_DEPTH);
            }
        };
        return next.newCall(
                method.toBuilder(method.getRequestMarshaller(), responses).build(), options);
    }

    private Message withStored(Message message, int depth) {
        return findStored.apply(message).orElseGet(() -> depth == 0 ? message : withStoredFields(message, depth - 1));
    }

    private Message withStoredFields(Message message, int depth) {
        Message.Builder result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (value instanceof Message child) {
                result.setField(field, withStored(child, depth));
            } else if (field.getJavaType() == JavaType.MESSAGE && !field.isMapField()) {
                result.setField(
                        field,
                        ((List<?>) value)
                                .stream()
                                        .map(item -> withStored((Message) item, depth))
                                        .toList());
            }
        });
        return result.build();
    }
}
