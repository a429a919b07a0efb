package org.skep.shell.local;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.skep.shell.frames.Frames;

/**
 * A test client for the local socket. It responds to input requests with preset data and records the frames it
 * receives.
 */
final class LocalClient implements AutoCloseable {

    private final SocketChannel channel;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final List<String> controlFrames = new ArrayList<>();
    private byte[] input = {};
    private boolean typing;
    private boolean inputRequested;

    LocalClient(Path socket) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    }

    LocalClient input(byte[] content) {
        input = content;
        return this;
    }

    /** Delays responses to input requests until the test types something. */
    LocalClient typing() {
        typing = true;
        return this;
    }

    LocalClient type(String keys) throws IOException {
        while (!inputRequested) {
            next();
        }
        inputRequested = false;
        return send(Frames.INPUT, keys);
    }

    LocalClient request(List<String> words, String... variables) throws IOException {
        List<String> texts = new ArrayList<>(List.of(Integer.toString(words.size())));
        texts.addAll(words);
        texts.addAll(List.of(variables));
        return send(Frames.REQUEST, String.join("\0", texts));
    }

    LocalClient send(char kind, String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        channel.write(Frames.of(kind, content, 0, content.length));
        return this;
    }

    /** Reads frames until the output contains the text. */
    LocalClient awaitOutput(String text) throws IOException {
        while (!out().contains(text)) {
            next();
        }
        return this;
    }

    /** Reads frames until the exit status arrives. */
    int status() throws IOException {
        Frames.Frame frame = next();
        while (frame.kind() != Frames.EXIT) {
            frame = next();
        }
        return Integer.parseInt(text(frame));
    }

    /** Whether the server closes the connection without sending a frame. */
    boolean isRejected() throws IOException {
        try {
            next();
            return false;
        } catch (EOFException e) {
            return true;
        }
    }

    private Frames.Frame next() throws IOException {
        Frames.Frame frame = Frames.read(channel, 1 << 20);
        switch (frame.kind()) {
            case Frames.OUTPUT -> out.write(frame.content());
            case Frames.ERRORS -> err.write(frame.content());
            case Frames.INPUT -> {
                controlFrames.add("input");
                if (typing) {
                    inputRequested = true;
                    return frame;
                }
                int count = Math.min(input.length, 32_768);
                channel.write(Frames.of(Frames.INPUT, input, 0, count));
                input = Arrays.copyOfRange(input, count, input.length);
            }
            default -> controlFrames.add(frame.kind() + text(frame));
        }
        return frame;
    }

    private static String text(Frames.Frame frame) {
        return new String(frame.content(), StandardCharsets.UTF_8);
    }

    String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    /** Returns the input requests and other control frames received; the latter start with their type letter. */
    List<String> controlFrames() {
        return controlFrames;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
