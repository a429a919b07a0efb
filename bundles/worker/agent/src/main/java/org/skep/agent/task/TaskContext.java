package org.skep.agent.task;

import java.time.Clock;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.skep.agent.log.LogArchiver;
import org.skep.agent.network.NetworkMapCache;
import org.skep.agent.secret.TaskSecretFiles;
import org.skep.agent.support.DriverRegistry;
import org.skep.store.loop.Loop;

/**
 * The dependencies that all task managers of an agent share.
 *
 * @param awaitingDrivers whether the daemon has just started, so that more drivers may yet register
 */
public record TaskContext(
        Loop loop,
        ExecutorService blockingExecutor,
        Clock clock,
        DriverRegistry drivers,
        TaskAttachments attachments,
        NetworkMapCache networks,
        TemplateExpander expander,
        TaskSecretFiles secretFiles,
        LogArchiver logArchiver,
        BooleanSupplier awaitingDrivers) {}
