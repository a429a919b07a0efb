package org.skep.rpc.leader;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.protocol.NodeRole;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.JoinTokenRequest;
import org.skep.protocol.control.RebalanceRequest;
import org.skep.rpc.leader.LeaderRetryPolicy.Kind;

class LeaderRetryPolicyTest {

    static Collection<MethodDescriptor<?, ?>> methods() {
        return ControlGrpc.getServiceDescriptor().getMethods();
    }

    /** Ensures that each new method declares its behavior for the loss of the leader. */
    @ParameterizedTest
    @MethodSource("methods")
    void everyMethodDeclaresRetryPolicy(MethodDescriptor<?, ?> method) {
        LeaderRetryPolicy terms = LeaderRetryPolicy.of(method);

        assertThat(terms.kind() == Kind.STREAM)
                .isEqualTo(List.of("Exec", "ReadLogs", "RestoreObjectsInParts").contains(method.getBareMethodName()));
        assertThat(terms.kind() == Kind.WRITE)
                .isEqualTo(!terms.change().getLook().isEmpty());
        ProtoMethodDescriptorSupplier declared = (ProtoMethodDescriptorSupplier) method.getSchemaDescriptor();
        Descriptors.Descriptor request = declared.getMethodDescriptor().getInputType();
        DynamicMessage empty = DynamicMessage.getDefaultInstance(request);
        terms.verificationCommand(empty);
        if (!terms.change().getMade().isEmpty()) {
            if (terms.forRequest(empty).createRequest().isEmpty()) {
                assertThat(request.findFieldByName("spec")).isNotNull();
                assertThat(request.findFieldByName("id")).isNotNull();
            }
            assertThat(declared.getServiceDescriptor()
                            .findMethodByName(terms.change().getMade()))
                    .isNotNull();
        }
    }

    @Test
    void policyCanDependOnRequest() {
        LeaderRetryPolicy token = LeaderRetryPolicy.of(ControlGrpc.getGetJoinTokenMethod());
        JoinTokenRequest rotate = JoinTokenRequest.newBuilder()
                .setRole(NodeRole.NODE_ROLE_MANAGER)
                .setRotate(true)
                .build();
        assertThat(token.forRequest(rotate).verificationCommand(rotate)).isEqualTo("swarm join-token manager");
        assertThat(token.forRequest(JoinTokenRequest.getDefaultInstance()).kind())
                .isEqualTo(Kind.READ);

        LeaderRetryPolicy rebalance = LeaderRetryPolicy.of(ControlGrpc.getRebalanceMethod());
        assertThat(rebalance.forRequest(RebalanceRequest.getDefaultInstance()).kind())
                .isEqualTo(Kind.WRITE);
        assertThat(rebalance
                        .forRequest(
                                RebalanceRequest.newBuilder().setDryRun(true).build())
                        .kind())
                .isEqualTo(Kind.READ);
    }
}
