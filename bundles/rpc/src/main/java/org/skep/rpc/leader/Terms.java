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
 * What a method declares for the case that the leader is lost, as {@code leader.proto} has it.
 *
 * @param change of one that changes something
 * @param creation of a request that creates an object
 */
record Terms(Kind kind, Change change, Optional<Creation> creation) {

    /**
     * @param id proposed for the object
     * @param named whether the request names it; else the leader does
     */
    record Creation(String id, boolean named) {}

    enum Kind {
        READ,
        /** A read that the manager that was asked answers where there is no leader. */
        READ_ANYWHERE,
        CHANGE,
        CONVERSATION,
        /** A call of someone else, who knows what to do. */
        UNREAD
    }

    static final Terms READ = new Terms(Kind.READ, Change.getDefaultInstance());

    private static final Pattern FIELD = Pattern.compile("\\{(\\w+)}");

    Terms(Kind kind, Change change) {
        this(kind, change, Optional.empty());
    }

    static Terms of(MethodDescriptor<?, ?> method) {
        if (!(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier declared)) {
            return new Terms(Kind.UNREAD, Change.getDefaultInstance());
        }
        MethodOptions options = declared.getMethodDescriptor().getOptions();
        if (options.hasExtension(Leader.change)) {
            return new Terms(Kind.CHANGE, options.getExtension(Leader.change));
        }
        if (options.getIdempotencyLevel() == MethodOptions.IdempotencyLevel.NO_SIDE_EFFECTS) {
            return options.getExtension(Leader.byAnyManager)
                    ? new Terms(Kind.READ_ANYWHERE, Change.getDefaultInstance())
                    : READ;
        }
        return new Terms(Kind.CONVERSATION, Change.getDefaultInstance());
    }

    /** What they come to for this request. */
    Terms with(Object request) {
        if (!change().getCreates().isEmpty()) {
            boolean named = !value((Message) request, change().getCreates()).equals("");
            return new Terms(kind, change(), Optional.of(new Creation(Ids.random(), named)));
        }
        boolean change = kind != Kind.CHANGE
                || (change().getWhen().isEmpty() || is(request, change().getWhen()))
                        && (change().getUnless().isEmpty() || !is(request, change().getUnless()));
        return change ? this : READ;
    }

    private static boolean is(Object request, String field) {
        return (boolean) value((Message) request, field);
    }

    /** @param path names of fields, with dots between them */
    private static Object value(Message message, String path) {
        String[] fields = path.split("\\.", 2);
        Object value = message.getField(message.getDescriptorForType().findFieldByName(fields[0]));
        return fields.length == 1 ? value : value((Message) value, fields[1]);
    }

    /** Whether the answer is handed over once all of it is there, so that the question may be repeated until then. */
    boolean whole() {
        return kind == Kind.READ || kind == Kind.READ_ANYWHERE || kind == Kind.CHANGE;
    }

    /** Whether it does no harm to ask again what may have been done. */
    boolean repeatable() {
        return kind == Kind.READ
                || change.getVersioned()
                || change.getRemoves()
                || creation.filter(Creation::named).isPresent();
    }

    /** Whether a refusal says that the object which was to be removed is gone. */
    boolean removed(Metadata trailers) {
        return change.getRemoves() && RemoteErrors.code(trailers).equals(Optional.of(ErrorCodes.NOT_FOUND));
    }

    /** The answer of a method that has nothing to say. */
    static <A> A done(MethodDescriptor<?, A> method) {
        return method.parseResponse(InputStream.nullInputStream());
    }

    /** The command that shows whether this change was made. */
    String look(Object request) {
        return FIELD.matcher(change.getLook()).replaceAll(field -> shown(value((Message) request, field.group(1))));
    }

    private static String shown(Object value) {
        // NODE_ROLE_MANAGER is "manager" to people
        return value instanceof EnumValueDescriptor constant
                ? constant.getName()
                        .substring(constant.getName().lastIndexOf('_') + 1)
                        .toLowerCase(Locale.ROOT)
                : Matcher.quoteReplacement(value.toString());
    }

    /** What has become of a call. */
    Fate fate(Status status, Metadata trailers, boolean sent) {
        return kind == Kind.UNREAD ? Fate.ofUnread(status, trailers, sent) : Fate.of(status, trailers, sent);
    }

    /** The method that shows an object that this one changes. */
    <A> MethodDescriptor<Reference, A> look(MethodDescriptor<?, A> changing) {
        return MethodDescriptor.<Reference, A>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(changing.getServiceName(), change.getMade()))
                .setRequestMarshaller(ProtoUtils.marshaller(Reference.getDefaultInstance()))
                .setResponseMarshaller(changing.getResponseMarshaller())
                .build();
    }

    /** The object that a request changes. */
    Reference object(Object request) {
        return Reference.newBuilder()
                .setReference(creation.map(Creation::id).orElseGet(() -> (String) value((Message) request, "id")))
                .build();
    }

    /** Whether an object is as the request was to make it. */
    boolean made(Object request, Object object) {
        return creation.isPresent() || value((Message) request, "spec").equals(value((Message) object, "spec"));
    }
}
