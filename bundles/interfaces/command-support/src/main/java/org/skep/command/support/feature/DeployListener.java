package org.skep.command.support.feature;

import java.util.List;
import java.util.function.Supplier;
import org.skep.api.command.Session;
import org.skep.protocol.ServiceSpec;

/** Lets a feature report on the services that a command creates or updates. Runs on the command's thread. */
public interface DeployListener {

    /**
     * Called before a command creates a service or deploys a project.
     *
     * @throws org.skep.api.SkepException to end the command without a change
     */
    void beforeDeploy(List<ServiceSpec> services, Session session) throws InterruptedException;

    /** Called when the leader has accepted the change. The tasks may not run yet. */
    void afterDeploy(List<ServiceSpec> services, Session session) throws InterruptedException;

    /** Makes a change between the two calls of the listeners. */
    static <T> T around(List<DeployListener> listeners, List<ServiceSpec> services, Session session, Supplier<T> change)
            throws InterruptedException {
        for (DeployListener listener : listeners) {
            listener.beforeDeploy(services, session);
        }
        T result = change.get();
        for (DeployListener listener : listeners) {
            listener.afterDeploy(services, session);
        }
        return result;
    }
}
