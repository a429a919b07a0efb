package org.skep.control.server.authz;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.support.ReferenceResolver;
import org.skep.protocol.Names;
import org.skep.store.View;

/** The methods of the Control API that a user who is limited to stacks may call. All other methods are refused. */
final class LimitedMethods {

    /** The object that a request changes. */
    private enum Target {
        /** The method reads a {@link StackView}, or creates an object. */
        NONE,
        STACK,
        SERVICE,
        NETWORK,
        SECRET,
        CONFIG
    }

    /** The fields in which requests name their target, in order of precedence. */
    private static final List<String> TARGET_FIELDS = List.of("stack", "reference", "id");

    private LimitedMethods() {}

    private static Optional<Target> target(MethodDescriptor<?, ?> method) {
        return Optional.ofNullable(
                switch (method.getBareMethodName()) {
                    case "ListServices",
                            "GetService",
                            "GetServiceHistory",
                            "ExplainService",
                            "GetStackHistory",
                            "CreateService" -> Target.NONE;
                    case "ListTasks",
                            "ListTasksOfService",
                            "ListTasksOnNode",
                            "GetTask",
                            "ReadLogs",
                            "Exec",
                            "GetUsage",
                            "GetProcesses" -> Target.NONE;
                    case "ListNodes", "GetNode", "GetCluster", "GetManagers", "ListVolumes", "GetVolume" -> Target.NONE;
                    case "ListNetworks", "GetNetwork", "CreateNetwork" -> Target.NONE;
                    case "ListSecrets", "GetSecret", "GetSecretHistory", "CreateSecret" -> Target.NONE;
                    case "ListConfigs", "GetConfig", "GetConfigHistory", "CreateConfig" -> Target.NONE;
                    case "GetStateIndex", "CommitPluginTransaction", "QueryNodes" -> Target.NONE;
                    case "DeployStack", "RollbackStack", "RemoveStack" -> Target.STACK;
                    case "UpdateService", "RollbackService", "RemoveService" -> Target.SERVICE;
                    case "RemoveNetwork" -> Target.NETWORK;
                    case "UpdateSecret", "RelabelSecret", "RemoveSecret" -> Target.SECRET;
                    case "UpdateConfig", "RelabelConfig", "RemoveConfig" -> Target.CONFIG;
                    default -> null;
                });
    }

    static void checkMethod(MethodDescriptor<?, ?> method) {
        if (target(method).isEmpty()) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    "the call " + method.getBareMethodName() + " is not available to a user who is limited to stacks",
                    "");
        }
    }

    /** Hides the objects of other stacks from a change, whose transaction reads the whole state. */
    static void checkTarget(MethodDescriptor<?, ?> method, Message request, View view, StackScope scope) {
        View visible = StackView.of(view, scope);
        switch (target(method).orElseThrow()) {
            case NONE -> {}
            case STACK -> scope.require(reference(request));
            case SERVICE -> ReferenceResolver.resolve("service", reference(request), visible.services(), Names::of);
            case NETWORK -> ReferenceResolver.resolve("network", reference(request), visible.networks(), Names::of);
            case SECRET -> new ContentReader<>(ContentKind.SECRET, visible).find(reference(request));
            case CONFIG -> new ContentReader<>(ContentKind.CONFIG, visible).find(reference(request));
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
