package org.skep.stacks;

import java.time.Clock;
import org.skep.control.server.LocalControlFixture;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.control.server.service.ServiceWriter;

/** Adds this bundle's methods to a manager of a test. */
public final class StacksFixture {

    private StacksFixture() {}

    public static StackOperations install(LocalControlFixture manager) {
        return install(manager, new ServiceExtensions(), Clock.systemUTC());
    }

    public static StackOperations install(LocalControlFixture manager, ServiceExtensions extensions, Clock clock) {
        ServiceWriter writer = new ServiceWriter(new PlacementStrategyRegistry(), manager.drivers(), clock);
        StackOperations stacks =
                new StackOperations(manager.store(), manager.networks(), manager.volumes(), writer, extensions);
        manager.methods().bindProvider(stacks);
        manager.methods().bindProvider(new BackupOperations(manager.store(), stacks));
        return stacks;
    }
}
