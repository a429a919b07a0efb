package org.skep.control.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.io.InputStream;
import java.util.function.UnaryOperator;
import org.skep.protocol.Task;
import org.skep.protocol.control.TaskList;

/**
 * Replaces the tasks in a list from the leader with the equal tasks in this manager's store, so that a follower holds
 * references instead of a second copy of its tasks. This happens while each chunk is parsed, because the leader channel
 * buffers all chunks until the list is complete.
 */
record StoredTaskInterceptor(UnaryOperator<Task> preferStored) implements ClientInterceptor {

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        MethodDescriptor.Marshaller<A> responses = new MethodDescriptor.Marshaller<A>() {
            @Override
            public InputStream stream(A response) {
                return method.streamResponse(response);
            }

            @Override
            public A parse(InputStream stream) {
                return withStoredTasks(method.parseResponse(stream));
            }
        };
        return next.newCall(
                method.toBuilder(method.getRequestMarshaller(), responses).build(), options);
    }

    @SuppressWarnings("unchecked") // The cast is reached only if A is TaskList.
    private <A> A withStoredTasks(A response) {
        if (!(response instanceof TaskList chunk)) {
            return response;
        }
        TaskList.Builder replaced = chunk.toBuilder().clearTasks();
        chunk.getTasksList().forEach(task -> replaced.addTasks(preferStored.apply(task)));
        return (A) replaced.build();
    }
}
