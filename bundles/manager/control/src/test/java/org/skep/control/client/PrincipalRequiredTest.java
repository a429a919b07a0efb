package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.Control;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.protocol.access.Access;
import org.skep.protocol.access.MethodAccess;
import org.skep.protocol.control.ControlGrpc;

class PrincipalRequiredTest {

    private final InMemoryManagers managers = new InMemoryManagers("a", "b");

    @BeforeEach
    void elect() {
        managers.electLeader("a");
    }

    @AfterEach
    void close() {
        managers.close();
    }

    @Test
    void eachMethodDeclaresItsPermissionAndStackRule() {
        assertThat(ControlGrpc.getServiceDescriptor().getMethods()).allSatisfy(method -> {
            MethodAccess access = ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor())
                    .getMethodDescriptor()
                    .getOptions()
                    .getExtension(Access.access);
            assertThat(Permission.values())
                    .extracting(Permission::name)
                    .contains(access.getPermission().name());
            assertThat(access.getStacks()).isNotEqualTo(MethodAccess.StackRule.STACK_RULE_UNSET);
        });
    }

    @Test
    void aThreadWithoutAPrincipalGetsNoClient() {
        Control control = managers.get("b").withoutPrincipal;

        for (Runnable use : List.<Runnable>of(
                control::services,
                control::images,
                control::localTasks,
                control::events,
                control::hostAccess,
                control::scope)) {
            assertThatThrownBy(use::run).hasMessage(Principal.missing().getMessage());
        }
        assertThat(Principal.DAEMON.get(control::nodes).list()).hasSize(2);
    }

    @Test
    void theLeaderRefusesACallWithoutAPrincipal() {
        managers.get("a").serve(new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                headers.discardAll(CallAuthorization.DAEMON_HEADER);
                return next.startCall(call, headers);
            }
        });
        assertThatThrownBy(() -> managers.get("b").control.nodes().list())
                .hasMessage(Principal.missing().getMessage());
    }
}
