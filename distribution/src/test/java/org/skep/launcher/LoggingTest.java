package org.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.node.NodeConfig.LogLevel;
import org.slf4j.LoggerFactory;

class LoggingTest {

    @TempDir
    Path temp;

    @AfterEach
    void stop() {
        Logging.stop();
    }

    @Test
    void librariesLogOnlyWarningsUnlessDebugging() throws Exception {
        Logging.start(temp, LogLevel.INFO);
        logAtAllLevels();
        Logging.stop();
        assertThat(Files.readString(temp.resolve("skepd.log")))
                .contains("our news", "their trouble")
                .doesNotContain("their news");

        Logging.start(temp, LogLevel.DEBUG);
        logAtAllLevels();
        Logging.stop();
        assertThat(Files.readString(temp.resolve("skepd.log"))).contains("their news");
    }

    @Test
    void neverLogsDataTransferredByLibraries() throws Exception {
        Logging.start(temp, LogLevel.TRACE);
        LoggerFactory.getLogger("org.skep.agent.Agent").trace("our details");
        LoggerFactory.getLogger("org.apache.hc.client5.http.wire").debug("a password");
        LoggerFactory.getLogger("org.apache.sshd.server.session.ServerSessionImpl")
                .trace("a password");
        LoggerFactory.getLogger("org.skep.shell.ssh.ExitStatusChannelFactory$StatusFirstChannel")
                .debug("a password");
        Logging.stop();

        assertThat(Files.readString(temp.resolve("skepd.log")))
                .contains("our details")
                .doesNotContain("a password");
    }

    private static void logAtAllLevels() {
        LoggerFactory.getLogger("org.skep.agent.Agent").info("our news");
        LoggerFactory.getLogger("org.apache.sshd.server.SshServer").info("their news");
        LoggerFactory.getLogger("com.github.dockerjava.core.Exec").warn("their trouble");
    }
}
