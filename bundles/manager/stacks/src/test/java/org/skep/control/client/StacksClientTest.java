package org.skep.control.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.backup.file.Backup;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.Stacks;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.RollbackStackRequest;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.stack.StackSpec;
import org.skep.stacks.StacksFixture;

/** Tests stack calls on the leader and on a follower. */
class StacksClientTest {

    private final InMemoryManagers managers = new InMemoryManagers("a", "b");

    @BeforeEach
    void installStacks() {
        StacksFixture.install(managers.get("a").local);
        StacksFixture.install(managers.get("b").local);
    }

    @BeforeEach
    void elect() {
        managers.electLeader("a");
    }

    @AfterEach
    void close() {
        managers.close();
    }

    private static StackSpec shop(int replicas) {
        ServiceSpec.Builder web = ServiceSpec.newBuilder();
        web.getAnnotationsBuilder().setName("shop_web").putLabels(Stacks.LABEL, "shop");
        web.getReplicatedBuilder().setReplicas(replicas);
        web.getTaskBuilder().getContainerBuilder().setImage("nginx:1");
        return StackSpec.newBuilder().addServices(web).build();
    }

    private static List<Action> actions(List<StackChange> changes) {
        return changes.stream().map(StackChange::getAction).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void supportsFullStackLifecycle(String manager) {
        Stacks stacks = managers.get(manager).control.stacks();

        assertThat(actions(stacks.dryRun("shop", shop(1), false))).containsExactly(Action.CREATE);
        assertThat(actions(stacks.deploy("shop", shop(1), false, ANN))).containsExactly(Action.CREATE);
        assertThat(actions(stacks.deploy("shop", shop(1), true, ANN))).containsExactly(Action.NONE);
        assertThat(actions(stacks.deploy("shop", shop(2), false, ANN))).containsExactly(Action.UPDATE);
        RollbackStackRequest dryRun = RollbackStackRequest.newBuilder()
                .setStack("shop")
                .setRevision(1)
                .setDryRun(true)
                .build();
        assertThat(actions(stacks.api().list(leader -> leader.rollbackStack(dryRun), StackChangeList::getChangesList)))
                .containsExactly(Action.UPDATE);
        assertThat(actions(stacks.rollback("shop", OptionalLong.empty(), ANN))).containsExactly(Action.UPDATE);
        assertThat(stacks.history("shop")).extracting(StackRevision::getNumber).containsExactly(3L, 2L, 1L);
        assertThat(actions(stacks.api()
                        .list(
                                leader -> leader.removeStack(LeaderStub.reference("shop")),
                                StackChangeList::getChangesList)))
                .containsExactly(Action.REMOVE);
        assertThatThrownBy(() -> stacks.history("shop"))
                .isInstanceOf(SkepException.class)
                .hasMessage("no such stack: shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void restoresBackupThatExceedsTheSizeOfAMessage(String manager) {
        Control control = managers.get(manager).control;
        List<String> names = IntStream.range(0, 10).mapToObj(i -> "c" + i).toList();
        names.forEach(name -> control.configs()
                .create(ConfigSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName(name))
                        .setData(ByteString.copyFrom(new byte[500_000]))
                        .build()));
        Backup backup = control.backups().take(manager, "1");
        names.forEach(control.configs()::remove);

        assertThat(control.backups().restore(backup, true, ANN)).hasSize(10);
        assertThat(control.configs().list()).isEmpty();
        control.backups().restore(backup, false, ANN);
        assertThat(control.configs().list()).hasSize(10);
    }

    @Test
    void warnsAboutADeployThatTakesOverAComposeProject() {
        Stacks stacks = managers.get("a").control.stacks();
        StackSpec.Builder project = shop(1).toBuilder();
        project.getServicesBuilder(0).getTaskBuilder().getContainerBuilder().putLabels(ContainerLabels.PROJECT, "shop");
        stacks.deploy("shop", project.build(), false, ANN);

        assertThat(stacks.dryRun("shop", project.build(), false))
                .allMatch(change -> change.getWarning().isEmpty());
        assertThat(stacks.deploy("shop", shop(1), false, ANN))
                .anyMatch(change -> change.getWarning().contains("takes over the Compose project shop"));
        assertThat(stacks.dryRun("shop", shop(2), false))
                .allMatch(change -> change.getWarning().isEmpty());
    }
}
