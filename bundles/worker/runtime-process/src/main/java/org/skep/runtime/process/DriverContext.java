package org.skep.runtime.process;

import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/** The dependencies that all tasks of a driver share. */
record DriverContext(
        SupervisorScripts supervisor,
        DirectoryWatcher watcher,
        ScheduledExecutorService timer,
        HostPortAllocator ports,
        Cgroups cgroups,
        SessionIndex sessions,
        ProcessSpec.LogSize logSize,
        Consumer<ProcessTaskController> onClosed) {}
