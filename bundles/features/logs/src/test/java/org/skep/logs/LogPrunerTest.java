package org.skep.logs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Principal;
import org.skep.control.access.UserRules;
import org.skep.control.client.AuthorizationTestBase;
import org.skep.control.client.InMemoryManagers.ManagerNode;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.control.LogPruneResult;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.LogDeletion;
import org.skep.protocol.reach.LogDeletionResult;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;

class LogPrunerTest extends AuthorizationTestBase {

    /** The responses by node ID. A node without a response is not connected. */
    private final Map<String, LogDeletionResult.Builder> responses = new ConcurrentHashMap<>();

    private final List<LogDeletion> requests = new CopyOnWriteArrayList<>();

    @BeforeEach
    void startPruner() {
        ManagerNode leader = managers.get("a");
        leader.local.methods().bindProvider(new LogPruner(leader.local.store()));
        leader.local.broker(this::respond);
        for (String id : List.of("a", "b")) {
            changeNode(id, node -> node.getDescriptionBuilder().setFeatureLevel(FeatureLevel.KNOWN));
            responses.put(id, LogDeletionResult.newBuilder());
        }
    }

    private MessageSink<ToNode> respond(String nodeId, ReachRequest request, MessageSink<FromNode> sink) {
        requests.add(request.getLogDeletion());
        if (responses.containsKey(nodeId)) {
            sink.take(
                    FromNode.newBuilder().setLogDeletion(responses.get(nodeId)).build());
        } else {
            sink.fail(SkepException.state("NODE_UNREACHABLE", "node " + nodeId + " is not connected", ""));
        }
        return new MessageSink<>() {
            @Override
            public CompletionStage<Void> take(ToNode message) {
                return CompletableFuture.completedStage(null);
            }

            @Override
            public void end() {}

            @Override
            public void fail(RuntimeException cause) {}
        };
    }

    private static LogPruneResult prune(Control client) {
        return client.leader().call(leader -> leader.pruneLogs(LeaderStub.reference("web")));
    }

    @Test
    void addsTheResultsOfAllNodesAndDistinguishesRemovedTasks() {
        String service = control.services().create(spec(task -> {}), BY).getId();
        managers.store().write(tx -> {
            Task.Builder task = Task.newBuilder().setServiceId(service);
            tx.create(task.setId("running").setDesiredState(TaskState.RUNNING).build());
            tx.create(task.setId("removing").setDesiredState(TaskState.REMOVE).build());
        });
        responses.get("a").setDeleted(1).addTaskIds("running").addTaskIds("removing");
        responses.get("b").setDeleted(2).addTaskIds("removed");

        assertThat(prune(control))
                .isEqualTo(LogPruneResult.newBuilder()
                        .setDeleted(3)
                        .setRemainingTasks(1)
                        .setStoppingTasks(2)
                        .build());
    }

    @Test
    void namesEachNodeThatMayStillHaveLogs() {
        responses.clear();

        assertThat(prune(control).getErrorsList())
                .containsExactlyInAnyOrder("node a is not connected", "node b is not connected");
    }

    @Test
    void skipsDockerd() {
        changeNode("b", node -> node.getDescriptionBuilder().getEngineBuilder().setEngineVersion("20.10.24"));
        responses.get("a").setDeleted(1);
        responses.remove("b");

        assertThat(prune(control))
                .isEqualTo(LogPruneResult.newBuilder().setDeleted(1).build());
    }

    @Test
    void serviceIsUnknownOnlyIfNeitherTheSwarmNorANodeHasIt() throws InterruptedException {
        assertThat(outcome(Role.ADMIN, LogPrunerTest::prune)).isEqualTo("NOT_FOUND");

        responses.get("b").setDeleted(1);
        assertThat(prune(control).getDeleted()).isOne();

        responses.get("b").setDeleted(0);
        control.services().create(spec(task -> {}), BY);
        assertThat(prune(control).getDeleted()).isZero();
    }

    @Test
    void requiresAnOperatorAndSendsTheUsersLimit() throws InterruptedException {
        assertRequiresRole("prune", Role.OPERATOR, LogPrunerTest::prune);
        control.leader()
                .call(leader -> leader.changeUser(UserChange.newBuilder()
                        .setName("ci")
                        .setAdd(SwarmUser.newBuilder()
                                .setRole(UserRules.stored(Role.OPERATOR))
                                .addStacks("shop-*"))
                        .build()));
        responses.get("a").setDeleted(1);
        requests.clear();

        new Principal("ci", () -> Role.OPERATOR).get(() -> prune(control));

        assertThat(requests)
                .hasSize(2)
                .allSatisfy(
                        request -> assertThat(request.getStackPatternsList()).containsExactly("shop-*"));
    }
}
