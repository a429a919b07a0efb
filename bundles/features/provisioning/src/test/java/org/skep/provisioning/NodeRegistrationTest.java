package org.skep.provisioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.Fakes;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;

class NodeRegistrationTest {

    private static final String ID = "node2aaaaaaaaaaaaaaaaaaaa";

    private final FakeControl control = new FakeControl();

    @BeforeEach
    void populate() {
        control.nodes.add(Fakes.node(ID, "host2", false));
    }

    private NodeSpec register(Duration timeout) throws InterruptedException {
        new NodeRegistration(control, true, timeout).register(ID, SshAddress.parse("ssh://root@10.0.0.2"));
        return control.nodes().get(ID).getSpec();
    }

    @Test
    void promotesUpgradedWorkerOnceItReportsNewVersion() throws Exception {
        control.nodeUpdateErrors.addAll(List.of("OLDER_VERSION", "NODE_DOWN"));

        NodeSpec spec = register(Duration.ofMinutes(1));

        assertThat(spec.getDesiredRole()).isEqualTo(NodeRole.NODE_ROLE_MANAGER);
        assertThat(spec.getAnnotations().getLabelsOrThrow(NodeProvisioner.SSH_ADDRESS_LABEL))
                .isEqualTo("ssh://root@10.0.0.2");
    }

    @Test
    void reportsPersistentErrors() {
        control.nodeUpdateErrors.addAll(List.of("OLDER_VERSION", "QUORUM_LOSS"));

        assertThatThrownBy(() -> register(Duration.ZERO)).hasMessageContaining("OLDER_VERSION");
        assertThatThrownBy(() -> register(Duration.ofMinutes(1))).hasMessageContaining("QUORUM_LOSS");
    }
}
