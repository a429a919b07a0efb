package org.skep.shell.remote;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.skep.shell.remote.ClientCall.Reply;

/** Sends calls to a remote client, and matches them with the client's replies. */
public final class CallChannel {

    private static final Reply DISCONNECTED = Reply.of(Reply.FAILED, "the client has disconnected");

    private final Consumer<byte[]> sender;
    private final Queue<CompletableFuture<Reply>> pending = new ArrayDeque<>();
    private boolean closed;

    /** @param sender must not block */
    public CallChannel(Consumer<byte[]> sender) {
        this.sender = sender;
    }

    synchronized CompletableFuture<Reply> send(ClientCall call) {
        if (closed) {
            return CompletableFuture.completedFuture(DISCONNECTED);
        }
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        pending.add(reply);
        sender.accept(call.encode());
        return reply;
    }

    /** @param subject the file, for the exception */
    Reply call(ClientCall call, String subject) throws IOException {
        try {
            Reply reply = send(call).get();
            return switch (reply.status()) {
                case Reply.OK -> reply;
                case Reply.NOT_FOUND -> throw new NoSuchFileException(subject);
                case Reply.EXISTS -> throw new FileAlreadyExistsException(subject);
                default -> throw new FileSystemException(subject, null, reply.text());
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            throw new IOException(e);
        }
    }

    public synchronized void onReply(byte[] bytes) throws ProtocolException {
        Reply reply = Reply.decode(bytes);
        if (pending.isEmpty()) {
            throw new ProtocolException("the client sent a reply that was not requested");
        }
        pending.remove().complete(reply);
    }

    /** Makes all pending and later calls fail. */
    public synchronized void close() {
        closed = true;
        pending.forEach(reply -> reply.complete(DISCONNECTED));
        pending.clear();
    }
}
