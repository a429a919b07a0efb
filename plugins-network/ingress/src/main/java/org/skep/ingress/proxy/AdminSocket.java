package org.skep.ingress.proxy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.skep.ingress.text.Texts;

/** The command socket of an HAProxy process. Errors name only a command's first line, because a payload has a key. */
record AdminSocket(Path path) {

    private static final long TIMEOUT_MILLIS = 10_000;
    private static final int BUFFER_BYTES = 16 << 10;

    boolean isListening() throws IOException {
        try (SocketChannel channel = connect()) {
            return channel.isConnected();
        } catch (ConnectException e) {
            return false;
        }
    }

    private SocketChannel connect() throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            // A blocking call would wait for ever if the process hangs.
            channel.configureBlocking(false);
            if (!channel.connect(UnixDomainSocketAddress.of(path)) && !channel.finishConnect()) {
                throw new IOException("HAProxy accepts no commands");
            }
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Runs a command, and returns the response without the surrounding white space. */
    String run(String command) throws IOException {
        ByteBuffer request = ByteBuffer.wrap((command + "\n").getBytes(StandardCharsets.UTF_8));
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        try (SocketChannel channel = connect();
                Selector selector = Selector.open()) {
            SelectionKey key = channel.register(selector, SelectionKey.OP_WRITE);
            while (request.hasRemaining()) {
                await(selector, command);
                channel.write(request);
            }
            key.interestOps(SelectionKey.OP_READ);
            do {
                response.write(buffer.array(), 0, buffer.position());
                buffer.clear();
                await(selector, command);
            } while (channel.read(buffer) >= 0);
        }
        return response.toString(StandardCharsets.UTF_8).strip();
    }

    private static void await(Selector selector, String command) throws IOException {
        selector.selectedKeys().clear();
        if (selector.select(TIMEOUT_MILLIS) == 0) {
            throw new IOException("HAProxy did not respond to " + describe(command));
        }
    }

    /** @param success text that a successful response contains; empty if a successful response is empty */
    void change(String command, String success) throws IOException {
        String response = run(command);
        if (success.isEmpty() ? !response.isEmpty() : !response.contains(success)) {
            throw new IOException("HAProxy rejected " + describe(command) + ": " + Texts.line(response));
        }
    }

    /** Runs a command that prints a table, and returns the words of each line that is not a comment. */
    List<List<String>> table(String command) throws IOException {
        return run(command)
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> Stream.of(line.strip().split(" "))
                        .filter(word -> !word.isEmpty())
                        .toList())
                .toList();
    }

    private static String describe(String command) {
        return Texts.quote(command.lines().findFirst().orElse(""));
    }
}
