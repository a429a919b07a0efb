package org.skep.rpc.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.SkepException;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachGrpc;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.rpc.RemoteErrors;
import org.skep.rpc.RpcExchange;

/** Tests a bidirectional stream between a worker and the leader, forwarded by a follower. */
@Timeout(60)
class ExchangeTest {

    /** Several times as many messages as the buffers hold. */
    private static final int MESSAGE_COUNT = 200;

    private static final ByteString CHUNK = ByteString.copyFrom(new byte[16 << 10]);

    private final RpcSwarmFixture swarm = new RpcSwarmFixture();
    private final RecordingSink<FromNode> leaderSink = new RecordingSink<>();
    private final RecordingSink<ToNode> nodeSink = new RecordingSink<>();
    private final CompletableFuture<MessageSink<ToNode>> toNode = new CompletableFuture<>();
    private MessageSink<FromNode> toLeader;

    /** Records messages, and accepts them when the test allows it. */
    private static final class RecordingSink<T> implements MessageSink<T> {
        final ConcurrentLinkedQueue<T> received = new ConcurrentLinkedQueue<>();
        final CompletableFuture<Void> taking = new CompletableFuture<>();
        final CompletableFuture<Void> end = new CompletableFuture<>();

        @Override
        public CompletionStage<Void> take(T message) {
            received.add(message);
            return taking;
        }

        @Override
        public void end() {
            end.complete(null);
        }

        @Override
        public void fail(RuntimeException why) {
            end.completeExceptionally(why);
        }

        Status failure() {
            return Status.fromThrowable(end.handle((done, failure) -> failure).join());
        }
    }

    @BeforeEach
    void start() {
        RpcSwarmFixture.Manager leader = swarm.manager("m1");
        RpcSwarmFixture.Manager follower = swarm.manager("m2");
        leader.consensus.lead("m1");
        follower.consensus.lead("m1");
        leader.serve(new ReachGrpc.ReachImplBase() {
            @Override
            public StreamObserver<FromNode> converse(StreamObserver<ToNode> answers) {
                return RpcExchange.serve(answers, sender -> {
                    toNode.complete(sender);
                    return leaderSink;
                });
            }
        });
        toLeader = RpcExchange.call(
                swarm.worker("w1", follower), ReachGrpc.getConverseMethod(), CallOptions.DEFAULT, nodeSink);
    }

    @AfterEach
    void close() throws Exception {
        swarm.close();
    }

    @Test
    void deliversMessagesAndCompletionInBothDirections() throws Exception {
        leaderSink.taking.complete(null);
        nodeSink.taking.complete(null);
        CompletableFuture<Void> up = sendAll(toLeader, out());
        CompletableFuture<Void> down = sendAll(toNode.get(), in());

        up.get();
        down.get();
        toLeader.end();
        leaderSink.end.get();
        toNode.join().end();
        nodeSink.end.get();

        assertThat(leaderSink.received).hasSize(MESSAGE_COUNT);
        assertThat(nodeSink.received).hasSize(MESSAGE_COUNT);
    }

    @Test
    void slowReaderAppliesBackpressure() throws Exception {
        CompletableFuture<Void> all = CompletableFuture.allOf(sendAll(toLeader, out()), sendAll(toNode.get(), in()));
        eventually("both sides receive one message", () -> leaderSink.received.size() + nodeSink.received.size() == 2);
        assertThatThrownBy(() -> all.get(500, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        assertThat(leaderSink.received).hasSize(1);
        assertThat(nodeSink.received).hasSize(1);

        leaderSink.taking.complete(null);
        nodeSink.taking.complete(null);
        all.get();
    }

    @Test
    void reportsRejectionToNode() throws Exception {
        toNode.get().fail(SkepException.state("NOT_FOUND", "nobody asked for r1", ""));
        Status why = nodeSink.failure();
        assertThat(why.getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(why.getDescription()).isEqualTo("nobody asked for r1");
        assertThat(toLeader.take(out())).isCompletedExceptionally();
    }

    @Test
    void reportsCancellationToLeader() throws Exception {
        MessageSink<ToNode> sender = toNode.get();
        toLeader.fail(new IllegalStateException("gone"));
        assertThat(leaderSink.failure().getCode()).isEqualTo(Status.Code.CANCELLED);
        assertThat(sender.take(in())).isCompletedExceptionally();
    }

    @Test
    void serverCompletionEndsBothDirections() throws Exception {
        MessageSink<ToNode> sender = toNode.get();
        sender.end();
        nodeSink.end.get();
        sender.fail(new IllegalStateException("too late to matter"));
        assertThat(toLeader.take(out())).isCompletedExceptionally();
        assertThat(sender.take(in())).isCompletedExceptionally();
        assertThat(leaderSink.received).isEmpty();
        assertThat(leaderSink.end).isNotDone();
    }

    @Test
    void errorKeepsItsCode() throws Exception {
        toNode.get().fail(SkepException.state("TASK_NOT_RUNNING", "task t1 does not run", ""));
        Throwable failure = nodeSink.end.handle((done, why) -> why).join();
        assertThat(RemoteErrors.of((StatusRuntimeException) failure).code()).isEqualTo("TASK_NOT_RUNNING");
    }

    private static FromNode out() {
        return FromNode.newBuilder()
                .setExec(ExecOutput.newBuilder().setOut(CHUNK))
                .build();
    }

    private static ToNode in() {
        return ToNode.newBuilder()
                .setExec(ExecInput.newBuilder().setData(CHUNK))
                .build();
    }

    private static <T> CompletableFuture<Void> sendAll(MessageSink<T> to, T message) {
        return CompletableFuture.runAsync(() -> {
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                to.take(message).toCompletableFuture().join();
            }
        });
    }
}
