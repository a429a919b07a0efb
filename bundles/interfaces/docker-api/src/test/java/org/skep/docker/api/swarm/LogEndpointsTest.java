package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.Control;
import org.skep.control.Logs;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.testing.PartialStub;
import org.skep.docker.api.testing.RecordingExchange;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Task;

class LogEndpointsTest {

    private static RecordingExchange stream(Logs logs) throws Exception {
        Control control = PartialStub.of(Control.class, Map.of("logs", args -> logs));
        RecordingExchange exchange = new RecordingExchange(Role.VIEWER, "GET", "/tasks/t1/logs?stdout=1", "");
        ApiCall call =
                new ApiCall(new DefaultHeadersExchange(exchange, Map.of()), ApiPath.of("/tasks/t1/logs"), List.of());
        try (DisconnectWatcher watcher = new DisconnectWatcher()) {
            new LogEndpoints(control, watcher).streamLogs(call, Task.getDefaultInstance());
        }
        return exchange;
    }

    @Test
    void reportsStreamLimitInErrorFrame() throws Exception {
        RecordingExchange exchange = stream((reference, query, sink, warnings) -> {
            throw SkepException.state(Logs.TOO_MANY_READERS, "too many log streams", "");
        });

        assertThat(exchange.answer.toByteArray()[0]).isEqualTo((byte) 3);
        assertThat(exchange.text()).contains("too many log streams");
    }

    @Test
    void sendsWarningsAfterTheLastLine() throws Exception {
        RecordingExchange exchange = stream((reference, query, sink, warnings) -> {
            warnings.accept("node b is not connected");
            sink.accept(List.of(LogMessage.newBuilder()
                    .setData(ByteString.copyFromUtf8("later line\n"))
                    .build()));
        });

        assertThat(exchange.text()).containsSubsequence("later line", "node b is not connected");
    }
}
