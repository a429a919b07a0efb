package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.skep.protocol.LogAttr;
import org.skep.protocol.LogContext;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogStream;
import org.skep.protocol.Times;

class LogFrameEncoderTest {

    private static final LogMessage LINE = LogMessage.newBuilder()
            .setContext(
                    LogContext.newBuilder().setNodeId("n1").setServiceId("s1").setTaskId("t1"))
            .setStream(LogStream.LOG_STREAM_STDERR)
            .setTimestamp(Times.timestamp(Instant.parse("2026-12-23T10:00:00.5Z")))
            .addAttrs(LogAttr.newBuilder().setKey("tier").setValue("a b,c"))
            .setData(ByteString.copyFromUtf8("hello"))
            .build();

    @Test
    void frameHasTimestampDetailsAndLine() {
        byte[] frame = new LogFrameEncoder(true, true, true).encode(LINE);

        String text = "2026-12-23T10:00:00.500000000Z com.docker.swarm.node.id=n1,com.docker.swarm.service.id=s1,"
                + "com.docker.swarm.task.id=t1,tier=a+b%2Cc hello\n";
        assertThat(frame).startsWith(2, 0, 0, 0, 0, 0, 0, text.length());
        assertThat(new String(frame, 8, frame.length - 8, StandardCharsets.UTF_8))
                .isEqualTo(text);
    }

    @Test
    void doesNotFrameTerminalOutput() {
        assertThat(new LogFrameEncoder(false, false, false).encode(LINE))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("hello");
    }

    @Test
    void partialLinesGetNoLineFeed() {
        LogFrameEncoder frames = new LogFrameEncoder(true, false, false);

        assertThat(frames.encode(piece("t1", "a"))).containsExactly(2, 0, 0, 0, 0, 0, 0, 1, 'a');
        assertThat(frames.encode(piece("t1", "b\n"))).containsExactly(2, 0, 0, 0, 0, 0, 0, 2, 'b', '\n');
        assertThat(frames.encode(piece("t2", "c"))).containsExactly(2, 0, 0, 0, 0, 0, 0, 1, 'c');
    }

    @Test
    void outputOfAnotherTaskStartsOnANewLine() {
        LogFrameEncoder frames = new LogFrameEncoder(false, false, false);

        assertThat(frames.encode(piece("t1", "a"))).containsExactly('a');
        assertThat(frames.encode(piece("t2", "b\n"))).containsExactly('\n', 'b', '\n');
    }

    private static LogMessage piece(String task, String text) {
        return LINE.toBuilder()
                .setContext(LogContext.newBuilder().setTaskId(task))
                .setData(ByteString.copyFromUtf8(text))
                .build();
    }
}
