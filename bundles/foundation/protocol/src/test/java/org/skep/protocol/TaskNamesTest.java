package org.skep.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TaskNamesTest {

    private static final Task REPLICA = Task.newBuilder()
            .setId("t1")
            .setServiceId("s1")
            .setNodeId("n1")
            .setSlot(3)
            .setServiceAnnotations(Annotations.newBuilder().setName("web"))
            .build();

    @Test
    void namesReplicaBySlot() {
        assertThat(TaskNames.of(REPLICA)).isEqualTo("web.3");
        assertThat(TaskNames.full(REPLICA)).isEqualTo("web.3.t1");
    }

    @Test
    void namesGlobalTaskByNode() {
        assertThat(TaskNames.full(REPLICA.toBuilder().clearSlot().build())).isEqualTo("web.n1.t1");
    }

    @Test
    void usesIdOfUnnamedService() {
        assertThat(TaskNames.of(REPLICA.toBuilder().clearServiceAnnotations().build()))
                .isEqualTo("s1.3");
    }

    @Test
    void keepsExplicitName() {
        Task named = REPLICA.toBuilder()
                .setAnnotations(Annotations.newBuilder().setName("given"))
                .build();

        assertThat(TaskNames.full(named)).isEqualTo("given");
    }

    @Test
    void namesPendingJobTaskBySlot() {
        Task pending = REPLICA.toBuilder()
                .clearSlot()
                .clearNodeId()
                .setJobIteration(Version.getDefaultInstance())
                .build();

        assertThat(TaskNames.of(pending)).isEqualTo("web.0");
    }
}
