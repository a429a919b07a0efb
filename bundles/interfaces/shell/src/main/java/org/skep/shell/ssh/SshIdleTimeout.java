package org.skep.shell.ssh;

import java.time.Duration;
import org.apache.sshd.common.AttributeRepository.AttributeKey;
import org.apache.sshd.core.CoreModuleProperties;
import org.apache.sshd.server.session.ServerSession;

/**
 * Suspends a connection's idle timeout while commands run, so that a quiet {@code service logs -f} is not disconnected.
 */
final class SshIdleTimeout {

    private static final AttributeKey<Integer> RUNNING_COMMANDS = new AttributeKey<>();

    private SshIdleTimeout() {}

    static void suspend(ServerSession connection) {
        synchronized (connection) {
            connection.setAttribute(RUNNING_COMMANDS, running(connection) + 1);
            CoreModuleProperties.IDLE_TIMEOUT.set(connection, Duration.ZERO);
        }
    }

    static void resume(ServerSession connection) {
        synchronized (connection) {
            int remaining = running(connection) - 1;
            connection.setAttribute(RUNNING_COMMANDS, remaining);
            if (remaining == 0) {
                connection.resetIdleTimeout();
                CoreModuleProperties.IDLE_TIMEOUT.remove(connection);
            }
        }
    }

    private static int running(ServerSession connection) {
        Integer running = connection.getAttribute(RUNNING_COMMANDS);
        return running == null ? 0 : running;
    }
}
