package org.skep.provisioning;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.session.ClientSession;
import org.skep.api.SkepException;

/** An authenticated SSH session to a host, which runs the steps of {@code host.sh}. */
final class RemoteHost implements AutoCloseable {

    private static final Duration CHANNEL_OPEN_TIMEOUT = Duration.ofSeconds(10);

    /** Long enough to install packages or to upload the distribution. */
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(15);

    private final SshAddress address;
    private final SshClient client;
    private final ClientSession session;

    RemoteHost(SshAddress address, SshClient client, ClientSession session) {
        this.address = address;
        this.client = client;
        this.session = session;
    }

    SshAddress address() {
        return address;
    }

    String run(String step, String... arguments) throws InterruptedException {
        return run(InputStream.nullInputStream(), step, arguments);
    }

    /**
     * @param in the step's standard input
     * @return the step's standard output
     * @throws SkepException {@code HOST_FAILED} with the last line of the step's error output
     */
    String run(InputStream in, String step, String... arguments) throws InterruptedException {
        ByteArrayOutputStream out = new BoundedOutputStream();
        ByteArrayOutputStream err = new BoundedOutputStream();
        // Wait on a latch, because the channel's own wait ignores interrupts.
        CountDownLatch channelClosed = new CountDownLatch(1);
        try (ChannelExec channel =
                session.createExecChannel(HostScript.command(address.user(), step, List.of(arguments)))) {
            channel.setIn(in);
            channel.setOut(out);
            channel.setErr(err);
            channel.addCloseFutureListener(closed -> channelClosed.countDown());
            channel.open().verify(CHANNEL_OPEN_TIMEOUT);
            boolean inTime = channelClosed.await(STEP_TIMEOUT.toMinutes(), TimeUnit.MINUTES);
            Integer exitStatus = channel.getExitStatus();
            if (!inTime || exitStatus == null) {
                throw failed(
                        "the connection was lost, or the step took longer than " + STEP_TIMEOUT.toMinutes()
                                + " minutes",
                        null);
            }
            if (exitStatus != 0) {
                // A host that rejects the login may print the reason to standard output.
                String message = text(err).isEmpty() ? text(out) : text(err);
                throw failed(
                        message.isEmpty()
                                ? "step '" + step + "' exited with status " + exitStatus
                                : message.substring(message.lastIndexOf('\n') + 1),
                        null);
            }
            return text(out);
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            throw failed(e.getMessage(), e);
        }
    }

    static InputStream input(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(ByteArrayOutputStream output) {
        return output.toString(StandardCharsets.UTF_8).strip();
    }

    private SkepException failed(String reason, Exception cause) {
        return SkepException.external("HOST_FAILED", address.host() + ": " + reason, "", cause);
    }

    @Override
    public void close() {
        client.close(true);
    }

    /** Discards output beyond a limit, so that a host cannot exhaust the heap. */
    private static final class BoundedOutputStream extends ByteArrayOutputStream {

        private static final int MAX_SIZE = 64 << 10;

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            super.write(bytes, offset, Math.min(length, MAX_SIZE - count));
        }

        @Override
        public synchronized void write(int b) {
            if (count < MAX_SIZE) {
                super.write(b);
            }
        }
    }
}
