package org.skep.logs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.skep.control.Logs;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogNotes;

class LogLineFilterTest {

    @Test
    void keepsLogErrorMarkers() {
        LogLineFilter filter = new LogLineFilter(new Logs.Query(false, -1, Instant.MIN, Instant.MAX, "error"));
        ByteString text = ByteString.copyFromUtf8("nothing to read\n");
        assertThat(filter.test(LogMessage.newBuilder().setData(text).build())).isFalse();
        assertThat(filter.test(LogNotes.note().setData(text).build())).isTrue();
    }
}
