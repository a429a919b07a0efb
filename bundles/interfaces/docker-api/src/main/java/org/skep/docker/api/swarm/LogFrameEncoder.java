package org.skep.docker.api.swarm;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogStream;
import org.skep.protocol.Times;

/**
 * Encodes log messages in Docker's stream format. Each frame names its stream; output from a terminal is not framed.
 *
 * <p>A long line arrives in several messages, and only the last message ends with a line feed. The line stays whole
 * unless another task's output interrupts the line. With timestamps or details, each message becomes a separate line,
 * because clients expect that prefix at the start of every frame. One instance serves one response.
 */
final class LogFrameEncoder {

    private static final ByteString NEWLINE = ByteString.copyFromUtf8("\n");
    private static final int HEADER_SIZE = 8;
    private static final byte STDOUT = 1;
    private static final byte STDERR = 2;
    private static final byte SYSTEM_ERROR = 3;

    /** Always nine decimals, as in Docker. Clients split the line at the first space. */
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'").withZone(ZoneOffset.UTC);

    private final boolean framed;
    private final boolean timestamps;
    private final boolean details;

    /** For each stream whose last line is unfinished, the ID of the task that wrote the line. */
    private final Map<LogStream, String> unfinished = new EnumMap<>(LogStream.class);

    /** @param framed false for a terminal's raw output */
    LogFrameEncoder(boolean framed, boolean timestamps, boolean details) {
        this.framed = framed;
        this.timestamps = timestamps;
        this.details = details;
    }

    byte[] encode(LogMessage message) {
        StringBuilder prefix = new StringBuilder();
        if (timestamps) {
            prefix.append(TIME.format(Times.instant(message.getTimestamp()))).append(' ');
        }
        if (details) {
            prefix.append(attributes(message)).append(' ');
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(prefix.toString().getBytes(StandardCharsets.UTF_8));
        text.writeBytes(message.getData().toByteArray());
        String taskId = message.getContext().getTaskId();
        String unfinishedTaskId = unfinished.remove(message.getStream());
        if (!message.getData().endsWith(NEWLINE)) {
            if (timestamps || details) {
                text.write('\n');
            } else {
                unfinished.put(message.getStream(), taskId);
            }
        }
        byte stream = message.getStream() == LogStream.LOG_STREAM_STDERR ? STDERR : STDOUT;
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        // End another task's unfinished line, so that the output of two tasks does not share a line.
        if (unfinishedTaskId != null && !unfinishedTaskId.equals(taskId)) {
            frames.writeBytes(frame(stream, NEWLINE.toByteArray()));
        }
        frames.writeBytes(frame(stream, text.toByteArray()));
        return frames.toByteArray();
    }

    /** Encodes a warning, which clients print as an error. */
    byte[] warning(String text) {
        return frame(SYSTEM_ERROR, (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Adds the frame header: the stream type, three zero bytes and the length of the text. */
    private byte[] frame(byte stream, byte[] text) {
        return framed
                ? ByteBuffer.allocate(HEADER_SIZE + text.length)
                        .put(stream)
                        .put(new byte[3])
                        .putInt(text.length)
                        .put(text)
                        .array()
                : text;
    }

    private static String attributes(LogMessage message) {
        Map<String, String> all = new TreeMap<>();
        message.getAttrsList().forEach(attribute -> all.put(attribute.getKey(), attribute.getValue()));
        all.put("com.docker.swarm.node.id", message.getContext().getNodeId());
        all.put("com.docker.swarm.service.id", message.getContext().getServiceId());
        all.put("com.docker.swarm.task.id", ArchivedTaskReference.of(message.getContext()));
        return all.entrySet().stream()
                .map(attribute -> urlEncode(attribute.getKey()) + "=" + urlEncode(attribute.getValue()))
                .collect(Collectors.joining(","));
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
