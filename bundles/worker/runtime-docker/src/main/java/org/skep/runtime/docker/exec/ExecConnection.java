package org.skep.runtime.docker.exec;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Map;
import org.skep.api.runtime.LogSink;
import org.skep.runtime.docker.client.EngineConnection;
import org.skep.runtime.docker.client.EngineGateway;

/** A hijacked connection that carries the standard streams of an exec or attach session. */
final class ExecConnection implements Closeable {

    /** The engine always intercepts a detach key sequence, so use a sequence that is never typed. */
    static final String UNUSED_DETACH_KEYS = "ctrl-@,ctrl-@,ctrl-@,ctrl-@";

    private static final int MAX_CHUNK_BYTES = 32 * 1024;
    private static final int STDERR_STREAM_TYPE = 2;
    private static final int HEADER_PADDING_BYTES = 3;

    private final EngineConnection connection;
    private final boolean terminal;

    /** Receives the command's output. May block. */
    interface Output {
        void accept(LogSink.Stream stream, byte[] data);
    }

    private ExecConnection(EngineConnection connection, boolean terminal) {
        this.connection = connection;
        this.terminal = terminal;
    }

    /**
     * Starts a command.
     *
     * @throws com.github.dockerjava.api.exception.DockerException if the engine rejects the request
     */
    static ExecConnection start(EngineGateway engine, String execId, boolean terminal) throws IOException {
        return new ExecConnection(
                engine.open(
                        "POST", "/exec/" + execId + "/start", Map.of(), "{\"Detach\":false,\"Tty\":" + terminal + "}"),
                terminal);
    }

    /** Attaches to the container's main process, which need not be running yet. */
    static ExecConnection attach(EngineGateway engine, String containerId, boolean input, boolean terminal)
            throws IOException {
        String streams = "?stream=1&stdout=1&stderr=1&stdin=" + (input ? 1 : 0) + "&detachKeys=" + UNUSED_DETACH_KEYS;
        return new ExecConnection(
                engine.open("POST", "/containers/" + containerId + "/attach" + streams, Map.of(), ""), terminal);
    }

    /**
     * Reads the output until it ends. A terminal's output is raw. Otherwise the engine multiplexes stdout and stderr in
     * frames, whose header holds the stream type, padding and the length.
     */
    void read(Output output) throws IOException {
        DataInputStream in = new DataInputStream(connection.responseBody());
        if (terminal) {
            copy(in, Long.MAX_VALUE, LogSink.Stream.STDOUT, output);
            return;
        }
        for (int streamType = in.read(); streamType >= 0; streamType = in.read()) {
            in.skipNBytes(HEADER_PADDING_BYTES);
            long length = Integer.toUnsignedLong(in.readInt());
            copy(in, length, streamType == STDERR_STREAM_TYPE ? LogSink.Stream.STDERR : LogSink.Stream.STDOUT, output);
        }
    }

    private static void copy(InputStream in, long length, LogSink.Stream stream, Output output) throws IOException {
        byte[] data = new byte[(int) Math.min(MAX_CHUNK_BYTES, length)];
        int count = 0;
        for (long left = length; left > 0 && count >= 0; left -= count) {
            count = in.read(data, 0, (int) Math.min(MAX_CHUNK_BYTES, left));
            if (count > 0) {
                output.accept(stream, Arrays.copyOf(data, count));
            }
        }
    }

    /** Blocks while the command does not read. */
    synchronized void write(byte[] data) throws IOException {
        connection.call().write(data, data.length);
    }

    synchronized void endOfInput() throws IOException {
        connection.call().endOutput();
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
