package org.skep.control.server.authz;

import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.access.Permission;
import org.skep.protocol.access.Access;
import org.skep.protocol.access.MethodAccess;

/** Reads the option {@code access} of the methods in {@code control.proto}. */
final class MethodPermissions {

    private MethodPermissions() {}

    static Permission of(MethodDescriptor<?, ?> method) {
        return Permission.valueOf(declared(method).getPermission().name());
    }

    /** @throws SkepException if the method does not declare both its permission and its stack rule */
    static MethodAccess declared(MethodDescriptor<?, ?> method) {
        MethodAccess access = method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                ? schema.getMethodDescriptor().getOptions().getExtension(Access.access)
                : MethodAccess.getDefaultInstance();
        if (access.getPermission() == MethodAccess.Permission.PERMISSION_UNSET
                || access.getStacks() == MethodAccess.StackRule.STACK_RULE_UNSET) {
            throw SkepException.state(
                    ErrorCodes.FORBIDDEN,
                    "the call " + method.getBareMethodName() + " declares no permission or no stack rule",
                    "add the option \"access\" in control.proto");
        }
        return access;
    }
}
