package org.skep.control.server.authz;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Objects;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Names;
import org.skep.protocol.access.MethodAccess;
import org.skep.store.View;

/** Applies the stack rule of a Control API method to a user who is limited to stacks. */
final class LimitedMethods {

    /** The fields in which requests name their target, in order of precedence. */
    private static final List<String> TARGET_FIELDS = List.of("stack", "reference", "id");

    private LimitedMethods() {}

    static void checkMethod(MethodDescriptor<?, ?> method) {
        if (MethodPermissions.declared(method).getStacks() == MethodAccess.StackRule.REFUSED) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    "the call " + method.getBareMethodName() + " is not available to a user who is limited to stacks",
                    "");
        }
    }

    /** Hides the objects of other stacks from a change, whose transaction reads the whole state. */
    static void checkTarget(MethodDescriptor<?, ?> method, Message request, View view, StackScope scope) {
        View visible = StackView.of(view, scope);
        switch (MethodPermissions.declared(method).getStacks()) {
            case FILTERED -> {}
            case REFUSED, STACK_RULE_UNSET, UNRECOGNIZED -> checkMethod(method);
            case OWN_STACK -> scope.require(reference(request));
            case OWN_SERVICE -> ReferenceResolver.resolve("service", reference(request), visible.services(), Names::of);
            case OWN_NETWORK -> ReferenceResolver.resolve("network", reference(request), visible.networks(), Names::of);
            case OWN_SECRET -> new ContentReader<>(ContentKind.SECRET, visible).find(reference(request));
            case OWN_CONFIG -> new ContentReader<>(ContentKind.CONFIG, visible).find(reference(request));
        }
    }

    private static String reference(Message request) {
        FieldDescriptor field = TARGET_FIELDS.stream()
                .map(request.getDescriptorForType()::findFieldByName)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        return (String) request.getField(field);
    }
}
