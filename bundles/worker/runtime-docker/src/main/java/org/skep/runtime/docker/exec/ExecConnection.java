package org.skep.runtime.docker.exec;

import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.function.BiConsumer;
import org.skep.api.runtime.LogSink;
import org.skep.runtime.docker.client.EngineConnection;
import org.skep.runtime.docker.client.EngineGateway;

/** A hijacked connection that carries the standard streams of an exec or attach session. */
final class ExecConnection implements Closeable {

    /** The engine always intercepts a detach key sequence, so use a sequence that is never typed. */
    static final String UNUSED_DETACH_KEYS = "ctrl-@,ctrl-@,ctrl-@,ctrl-@";

    private final EngineConnection connection;
    private final boolean terminal;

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

    /** Reads the output until it ends. */
    void read(BiConsumer<LogSink.Stream, byte[]> output) throws IOException {
        new OutputDecoder(terminal, output).read(connection.responseBody());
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
