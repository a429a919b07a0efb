package org.skep.rpc.leader;

import com.google.protobuf.DescriptorProtos.MethodOptions;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.ErrorCodes;
import org.skep.protocol.Ids;
import org.skep.protocol.control.Reference;
import org.skep.protocol.leader.Change;
import org.skep.protocol.leader.Leader;
import org.skep.rpc.RemoteErrors;

/**
 * How a gRPC method is retried when the leader is lost, as declared with the method options in {@code leader.proto}.
 *
 * @param change the {@code change} option of a method that writes state; the default instance for other methods
 * @param createRequest set for a request that creates an object
 */
record LeaderRetryPolicy(Kind kind, Change change, Optional<CreateRequest> createRequest) {

    /**
     * A request that creates an object.
     *
     * @param id the ID proposed for the object
     * @param named whether the request names the object; otherwise the leader generates a name
     */
    record CreateRequest(String id, boolean named) {}

    enum Kind {

        /** A read without side effects, which can always be retried. */
        READ,
        /** A read that the local manager serves if there is no leader. */
        READ_ANYWHERE,

        /** A call that changes state. The call is retried only if the change cannot be applied twice. */
        WRITE,

        /** An interactive stream. Only a stream that had not started is retried. */
        STREAM,
        /** A call that is forwarded without being parsed. The original caller handles failures. */
        FORWARDED
    }

    static final LeaderRetryPolicy READ = new LeaderRetryPolicy(Kind.READ, Change.getDefaultInstance());

    private static final Pattern FIELD_PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    LeaderRetryPolicy(Kind kind, Change change) {
        this(kind, change, Optional.empty());
    }

    static LeaderRetryPolicy of(MethodDescriptor<?, ?> method) {
        if (!(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)) {
            return new LeaderRetryPolicy(Kind.FORWARDED, Change.getDefaultInstance());
        }
        MethodOptions options = schema.getMethodDescriptor().getOptions();
        if (options.hasExtension(Leader.change)) {
            return new LeaderRetryPolicy(Kind.WRITE, options.getExtension(Leader.change));
        }
        if (options.getIdempotencyLevel() == MethodOptions.IdempotencyLevel.NO_SIDE_EFFECTS) {
            return options.getExtension(Leader.byAnyManager)
                    ? new LeaderRetryPolicy(Kind.READ_ANYWHERE, Change.getDefaultInstance())
                    : READ;
        }
        return new LeaderRetryPolicy(Kind.STREAM, Change.getDefaultInstance());
    }

    /**
     * Returns the policy for one specific request. A create request gets a proposed ID. The {@code when} and
     * {@code unless} options name a boolean request field that decides whether the method writes; a request that does
     * not write is treated as a read.
     */
    LeaderRetryPolicy forRequest(Object request) {
        // The creates option is the path of the request field that holds the new object's name.
        if (!change().getCreates().isEmpty()) {
            boolean named = !value((Message) request, change().getCreates()).equals("");
            return new LeaderRetryPolicy(kind, change(), Optional.of(new CreateRequest(Ids.random(), named)));
        }
        boolean keepsPolicy = kind != Kind.WRITE
                || (change().getWhen().isEmpty() || isSet(request, change().getWhen()))
                        && (change().getUnless().isEmpty() || !isSet(request, change().getUnless()));
        return keepsPolicy ? this : READ;
    }

    private static boolean isSet(Object request, String field) {
        return (boolean) value((Message) request, field);
    }

    /** @param path field names separated by dots */
    private static Object value(Message message, String path) {
        String[] fields = path.split("\\.", 2);
        Object value = message.getField(message.getDescriptorForType().findFieldByName(fields[0]));
        return fields.length == 1 ? value : value((Message) value, fields[1]);
    }

    /**
     * Returns whether the response is buffered until the call completes, so that the call can be retried until then.
     */
    boolean buffersResponse() {
        return kind == Kind.READ || kind == Kind.READ_ANYWHERE || kind == Kind.WRITE;
    }

    /** Returns whether it is safe to retry a call that may have been executed. */
    boolean isIdempotent() {
        return kind == Kind.READ
                || change.getVersioned()
                || change.getRemoves()
                || createRequest.filter(CreateRequest::named).isPresent();
    }

    /** Returns whether the error means that the object to be removed no longer exists. */
    boolean isAlreadyRemoved(Metadata trailers) {
        return change.getRemoves() && RemoteErrors.code(trailers).equals(Optional.of(ErrorCodes.NOT_FOUND));
    }

    /** Returns the method's empty response. */
    static <A> A emptyResponse(MethodDescriptor<?, A> method) {
        return method.parseResponse(InputStream.nullInputStream());
    }

    /**
     * Returns the CLI command with which the user can see whether the change was made. The {@code look} option holds
     * the command's template.
     */
    String verificationCommand(Object request) {
        return FIELD_PLACEHOLDER
                .matcher(change.getLook())
                .replaceAll(field -> format(value((Message) request, field.group(1))));
    }

    private static String format(Object value) {
        // Show NODE_ROLE_MANAGER as "manager".
        return value instanceof EnumValueDescriptor constant
                ? constant.getName()
                        .substring(constant.getName().lastIndexOf('_') + 1)
                        .toLowerCase(Locale.ROOT)
                : Matcher.quoteReplacement(value.toString());
    }

    /** Classifies the outcome of an attempt. */
    CallOutcome classify(Status status, Metadata trailers, boolean sent) {
        return kind == Kind.FORWARDED
                ? CallOutcome.ofForwarded(status, trailers, sent)
                : CallOutcome.of(status, trailers, sent);
    }

    /** Returns whether the {@code made} option names a method that reads the changed object. */
    boolean hasLookupMethod() {
        return !change.getMade().isEmpty();
    }

    /** Returns the method that reads the object that the given method changes. */
    <A> MethodDescriptor<Reference, A> lookupMethod(MethodDescriptor<?, A> method) {
        return MethodDescriptor.<Reference, A>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(method.getServiceName(), change.getMade()))
                .setRequestMarshaller(ProtoUtils.marshaller(Reference.getDefaultInstance()))
                .setResponseMarshaller(method.getResponseMarshaller())
                .build();
    }

    /** Returns a reference to the object that a request changes. */
    Reference objectReference(Object request) {
        return Reference.newBuilder()
                .setReference(
                        createRequest.map(CreateRequest::id).orElseGet(() -> (String) value((Message) request, "id")))
                .build();
    }

    /** Returns whether the object shows that the request was applied. */
    boolean isApplied(Object request, Object current) {
        return createRequest.isPresent() || value((Message) request, "spec").equals(value((Message) current, "spec"));
    }
}
