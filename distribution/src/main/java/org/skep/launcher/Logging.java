package org.skep.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import java.nio.file.Path;
import java.util.List;
import org.skep.api.node.NodeConfig.LogLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Configures the daemon's rotating log file. It also receives {@code java.util.logging} output and uncaught exceptions.
 */
final class Logging {

    private static final int MAX_ROTATED_FILES = 5;
    private static final FileSize MAX_FILE_SIZE = FileSize.valueOf("10MB");
    private static final FileSize BUFFER_SIZE = FileSize.valueOf("8KB");
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{0}: %msg%n";

    /**
     * Libraries that are noisy at INFO, and that log transferred data, including secrets, at DEBUG and TRACE. SSHD
     * names its loggers after the runtime class, which may be a Skep subclass.
     */
    private static final List<String> VERBOSE_LOGGERS = List.of(
            "org.apache.sshd",
            "org.skep.shell.ssh.ExitStatusChannelFactory",
            "org.skep.shell.ssh.SshServerFactory",
            "com.github.dockerjava",
            "org.apache.hc");

    /** Libraries that log a stack trace whenever a client sends invalid data. Skep logs the relevant cases itself. */
    private static final List<String> CLIENT_ERROR_LOGGERS = List.of("io.grpc");

    private Logging() {}

    static void start(Path directory, LogLevel level) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();

        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(PATTERN);
        encoder.start();

        RollingFileAppender<ILoggingEvent> fileAppender = new RollingFileAppender<>();
        fileAppender.setContext(context);
        fileAppender.setName("skepd.log");
        fileAppender.setFile(directory.resolve("skepd.log").toString());
        fileAppender.setEncoder(encoder);
        fileAppender.setBufferSize(BUFFER_SIZE);

        FixedWindowRollingPolicy rotation = new FixedWindowRollingPolicy();
        rotation.setContext(context);
        rotation.setParent(fileAppender);
        rotation.setFileNamePattern(directory.resolve("skepd.log.%i").toString());
        rotation.setMinIndex(1);
        rotation.setMaxIndex(MAX_ROTATED_FILES);
        rotation.start();

        SizeBasedTriggeringPolicy<ILoggingEvent> sizeTrigger = new SizeBasedTriggeringPolicy<>();
        sizeTrigger.setContext(context);
        sizeTrigger.setMaxFileSize(MAX_FILE_SIZE);
        sizeTrigger.start();

        fileAppender.setRollingPolicy(rotation);
        fileAppender.setTriggeringPolicy(sizeTrigger);
        fileAppender.start();

        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(fileAppender);
        setLevel(level);

        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        Thread.setDefaultUncaughtExceptionHandler((thread, error) ->
                LoggerFactory.getLogger(Skepd.class).error("Uncaught exception in thread {}", thread.getName(), error));
    }

    static synchronized void setLevel(LogLevel level) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        boolean debugging = level == LogLevel.DEBUG || level == LogLevel.TRACE;
        Level verbose = debugging ? Level.INFO : level == LogLevel.ERROR ? Level.ERROR : Level.WARN;
        VERBOSE_LOGGERS.forEach(name -> context.getLogger(name).setLevel(verbose));
        CLIENT_ERROR_LOGGERS.forEach(name -> context.getLogger(name).setLevel(debugging ? null : Level.OFF));
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.valueOf(level.name()));
    }

    /** Flushes and closes the log. */
    static void stop() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }
}
