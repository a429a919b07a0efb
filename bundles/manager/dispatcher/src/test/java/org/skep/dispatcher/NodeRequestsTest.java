package org.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.reach.ExecInput;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ListenRequest;
import org.skep.protocol.reach.ReachGrpc;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;

/** Tests requests from the leader to nodes. */
class NodeRequestsTest extends RemoteSessionFixture {

    private static final ReachRequest REQUEST = ReachRequest.newBuilder()
            .setExec(ExecStart.newBuilder().setTaskId("t1").addCommand("sh"))
            .build();

    private final RecordingSink responses = new RecordingSink();

    /** Records the responses that it receives. */
    private static final class RecordingSink implements MessageSink<FromNode> {
        final List<FromNode> received = new ArrayList<>();
        CompletableFuture<Void> taking = CompletableFuture.completedFuture(null);
        boolean ended;
        Optional<RuntimeException> failure = Optional.empty();

        @Override
        public CompletionStage<Void> take(FromNode message) {
            received.add(message);
            return taking;
        }

        @Override
        public void end() {
            ended = true;
        }

        @Override
        public void fail(RuntimeException cause) {
            failure = Optional.of(cause);
        }

        String problem() {
            return ((SkepException) failure.orElseThrow()).getMessage();
        }
    }

    @Test
    void sendsRequestAndReceivesResponses() {
        Channel channel = server.from(daemon());
        RemoteWorker.open(loops, channel);
        RecordedCall<ListenRequest, ReachRequest> questions = listen(channel);
        MessageSink<ToNode> toNode = leader.ask("n3", REQUEST, responses);
        loops.settle();
        assertThat(questions.messages).hasSize(1);
        assertThat(questions.last().getExec()).isEqualTo(REQUEST.getExec());

        RecordedCall<FromNode, ToNode> received = RecordedCall.eager();
        CompletionStage<Void> early = toNode.take(input("early"));
        assertThat(early.toCompletableFuture()).isNotDone();
        StreamObserver<FromNode> stream =
                openResponseStream(channel, received, questions.last().getId());
        assertThat(early.toCompletableFuture()).isCompleted();
        toNode.take(input("more"));
        assertThat(received.messages).containsExactly(input("early"), input("more"));

        stream.onNext(output("hello"));
        stream.onCompleted();
        assertThat(responses.received).containsExactly(output("hello"));
        assertThat(responses.ended).isTrue();
        assertThat(received.code()).isEqualTo(Status.Code.OK);
        assertThat(toNode.take(input("late")).toCompletableFuture()).isCompletedExceptionally();
    }

    /** The agent began a remote session just before its own manager became the leader. */
    @Test
    void lateRemoteCallDoesNotDisplaceLocalAgent() {
        FakeWorker own = new FakeWorker(leader, "n3");
        loops.settle();
        RecordedCall<ListenRequest, ReachRequest> late = listen(server.from(daemon()));
        leader.ask("n3", REQUEST, responses);
        loops.settle();
        assertThat(own.questions).hasSize(1);
        assertThat(late.messages).isEmpty();
    }

    @Test
    void sendsRequestToLocalNodeDirectly() {
        FakeWorker own = new FakeWorker(leader, "n1");
        loops.settle();
        MessageSink<ToNode> toNode = leader.ask("n1", REQUEST, responses);
        loops.settle();
        assertThat(own.questions).hasSize(1);

        List<ToNode> received = new ArrayList<>();
        MessageSink<FromNode> answers =
                own.session.converse(own.questions.get(0).getId(), sinkInto(received));
        toNode.take(input("in"));
        answers.take(output("out"));
        answers.end();
        assertThat(received).containsExactly(input("in"));
        assertThat(responses.received).containsExactly(output("out"));
        assertThat(responses.ended).isTrue();
    }

    @Test
    void rejectsResponseFromOtherNode() {
        Channel channel = server.from(daemon());
        RemoteWorker.open(loops, channel);
        RecordedCall<ListenRequest, ReachRequest> questions = listen(channel);
        leader.ask("n3", REQUEST, responses);
        loops.settle();

        RecordedCall<FromNode, ToNode> foreign = RecordedCall.eager();
        openResponseStream(
                server.from(InProcessDispatcher.TestCaller.daemon("n2", "second")),
                foreign,
                questions.last().getId());
        assertThat(foreign.code()).isEqualTo(Status.Code.NOT_FOUND);
        RecordedCall<FromNode, ToNode> unasked = RecordedCall.eager();
        openResponseStream(channel, unasked, "nothing");
        assertThat(unasked.code()).isEqualTo(Status.Code.NOT_FOUND);
        RecordedCall<FromNode, ToNode> asked = RecordedCall.eager();
        openResponseStream(channel, asked, questions.last().getId());
        assertThat(asked.end).isEmpty();
        RecordedCall<FromNode, ToNode> again = RecordedCall.eager();
        openResponseStream(channel, again, questions.last().getId());
        assertThat(again.code()).isEqualTo(Status.Code.NOT_FOUND);
    }

    @Test
    void failsWhenNodeIsNotConnected() {
        leader.ask("n3", REQUEST, responses);
        loops.advance(Duration.ofSeconds(6));
        assertThat(responses.problem()).isEqualTo("node n3 is not connected");
    }

    @Test
    void failsForStockEngine() {
        RemoteWorker worker = RemoteWorker.open(loops, server.from(InProcessDispatcher.TestCaller.engine("n3")));
        leader.ask("n3", REQUEST, responses);
        sendHeartbeatsFor(worker, Duration.ofSeconds(6));
        assertThat(responses.problem()).isEqualTo("node alpha (n3) does not support this request");
    }

    @Test
    void doesNotWaitForDownNode() {
        changeNode("n3", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
        leader.ask("n3", REQUEST, responses);
        loops.settle();
        assertThat(responses.problem()).isEqualTo("node n3 is not connected");
    }

    @Test
    void waitsForReconnectingNode() {
        leader.ask("n3", REQUEST, responses);
        loops.advance(Duration.ofSeconds(1));
        Channel channel = server.from(daemon());
        RemoteWorker.open(loops, channel);
        RecordedCall<ListenRequest, ReachRequest> questions = listen(channel);
        loops.advance(Duration.ofSeconds(1));
        assertThat(questions.messages).hasSize(1);
    }

    @Test
    void timesOutWhenNodeDoesNotRespond() {
        RemoteWorker worker = RemoteWorker.open(loops, server.from(daemon()));
        listen(server.from(daemon()));
        leader.ask("n3", REQUEST, responses);
        sendHeartbeatsFor(worker, Duration.ofSeconds(11));
        assertThat(responses.problem()).isEqualTo("node alpha (n3) did not respond");
    }

    @Test
    void failsRequestWhenSessionEnds() {
        Channel channel = server.from(daemon());
        RemoteWorker worker = RemoteWorker.open(loops, channel);
        RecordedCall<ListenRequest, ReachRequest> questions = listen(channel);
        leader.ask("n3", REQUEST, responses);
        loops.settle();
        RecordedCall<FromNode, ToNode> received = RecordedCall.eager();
        openResponseStream(channel, received, questions.last().getId());
        worker.session.cancel();
        loops.settle();
        assertThat(responses.problem()).isEqualTo("lost the connection to node alpha (n3)");
        assertThat(received.end).isPresent();
    }

    @Test
    void reportsLostConnectionWhenResponseStreamFails() {
        Channel channel = server.from(daemon());
        RemoteWorker.open(loops, channel);
        RecordedCall<ListenRequest, ReachRequest> questions = listen(channel);
        leader.ask("n3", REQUEST, responses);
        loops.settle();
        RecordedCall<FromNode, ToNode> received = RecordedCall.eager();
        openResponseStream(channel, received, questions.last().getId());
        received.cancel();
        assertThat(responses.problem()).isEqualTo("lost the connection to node alpha (n3)");
    }

    @Test
    void notifiesNodeWhenRequesterCancels() {
        Channel channel = server.from(daemon());
        RemoteWorker.open(loops, channel);
        RecordedCall<ListenRequest, ReachRequest> questions = listen(channel);
        MessageSink<ToNode> toNode = leader.ask("n3", REQUEST, responses);
        loops.settle();
        RecordedCall<FromNode, ToNode> received = RecordedCall.eager();
        openResponseStream(channel, received, questions.last().getId());
        toNode.end();
        assertThat(received.code()).isEqualTo(Status.Code.OK);
        assertThat(responses.failure).isEmpty();
        assertThat(responses.ended).isFalse();
    }

    @Test
    void failsRequestWhenLeadershipIsLost() throws InterruptedException {
        leader.ask("n3", REQUEST, responses);
        leader.close();
        assertThat(responses.problem()).isEqualTo("this manager is no longer the leader");
        RecordingSink late = new RecordingSink();
        leader.ask("n3", REQUEST, late);
        assertThat(late.problem()).isEqualTo("this manager is no longer the leader");
        startLeader();
    }

    @Test
    void rejectsResponseToFinishedRequest() {
        FakeWorker own = new FakeWorker(leader, "n1");
        loops.settle();
        leader.ask("n1", REQUEST, responses).end();
        loops.settle();
        assertThat(own.questions).isEmpty();
        assertThatThrownBy(() -> own.session.converse("any", sinkInto(new ArrayList<>())))
                .isInstanceOf(SkepException.class);
    }

    private RecordedCall<ListenRequest, ReachRequest> listen(Channel channel) {
        RecordedCall<ListenRequest, ReachRequest> questions = RecordedCall.eager();
        ReachGrpc.newStub(channel).listen(ListenRequest.getDefaultInstance(), questions);
        loops.settle();
        return questions;
    }

    private static StreamObserver<FromNode> openResponseStream(
            Channel channel, RecordedCall<FromNode, ToNode> received, String request) {
        StreamObserver<FromNode> stream = ReachGrpc.newStub(channel).converse(received);
        stream.onNext(FromNode.newBuilder().setRequestId(request).build());
        return stream;
    }

    private static MessageSink<ToNode> sinkInto(List<ToNode> received) {
        return new MessageSink<>() {
            @Override
            public CompletionStage<Void> take(ToNode message) {
                received.add(message);
                return CompletableFuture.completedStage(null);
            }

            @Override
            public void end() {}

            @Override
            public void fail(RuntimeException cause) {}
        };
    }

    private static ToNode input(String text) {
        return ToNode.newBuilder()
                .setExec(ExecInput.newBuilder().setData(ByteString.copyFromUtf8(text)))
                .build();
    }

    private static FromNode output(String text) {
        return FromNode.newBuilder()
                .setExec(ExecOutput.newBuilder().setOut(ByteString.copyFromUtf8(text)))
                .build();
    }

    @Test
    void sendsNoRequestToANodeThatIsTooOld() {
        new FakeWorker(leader, "n1");
        loops.settle();
        FakeWorker old = new FakeWorker(
                leader,
                "n1",
                FakeWorker.DESCRIPTION.toBuilder().setSkepVersion("0.5.0").build());
        loops.settle();

        leader.ask("n1", REQUEST, responses);
        loops.settle();

        assertThat(old.questions).isEmpty();
        assertThat(responses.problem()).contains("runs a version of Skep before");
    }
}
