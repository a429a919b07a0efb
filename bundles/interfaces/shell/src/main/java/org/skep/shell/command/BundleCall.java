package org.skep.shell.command;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StillRunning;
import org.skep.daemon.DisabledBundles;
import org.skep.shell.feature.Features;

/**
 * A call into another bundle on a session's thread. {@code bundle stop} interrupts the call, as Ctrl-C does, so that the
 * bundle's code ends the threads and processes that it started.
 */
public final class BundleCall implements SynchronousBundleListener {

    private final Thread thread = Thread.currentThread();
    private final Bundle bundle;
    private State state = State.RUNNING;

    private enum State {
        RUNNING,
        INTERRUPTED,
        ENDED
    }

    private BundleCall(Bundle bundle) {
        this.bundle = bundle;
    }

    /** Runs an action with a service, and fails with {@code BUNDLE_STOPPED} if the service's bundle is stopped first. */
    public static <S, T> T run(S service, Features.Action<S, T> action) throws InterruptedException {
        Bundle bundle = FrameworkUtil.getBundle(service.getClass());
        if (bundle == null) {
            return action.run(service);
        }
        BundleContext context = FrameworkUtil.getBundle(BundleCall.class).getBundleContext();
        BundleCall call = new BundleCall(bundle);
        context.addBundleListener(call);
        try {
            // The bundle may have stopped between the lookup of the service and the registration of the listener.
            call.interruptIfStopped();
            T result = action.run(service);
            // A command such as "logs --follow" returns normally when it is interrupted.
            call.end(null);
            return result;
        } catch (InterruptedException | RuntimeException e) {
            call.end(e);
            throw e;
        } finally {
            try {
                context.removeBundleListener(call);
            } catch (IllegalStateException e) {
                // The shell has stopped, and the framework has removed its listeners.
            }
        }
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.STOPPING && event.getBundle().equals(bundle)) {
            interruptIfStopped();
        }
    }

    /** An update also stops a bundle, but only transiently. The command that runs the update must continue. */
    private synchronized void interruptIfStopped() {
        if (state == State.RUNNING
                && bundle.getState() != Bundle.ACTIVE
                && (bundle.getState() == Bundle.UNINSTALLED
                        || !bundle.adapt(BundleStartLevel.class).isPersistentlyStarted())) {
            state = State.INTERRUPTED;
            thread.interrupt();
        }
    }

    private synchronized void end(Exception failure) {
        boolean interrupted = state == State.INTERRUPTED;
        state = State.ENDED;
        if (interrupted) {
            Thread.interrupted();
            StoppedComponent.findDisabled(
                            FrameworkUtil.getBundle(BundleCall.class).getBundleContext(), bundle)
                    .ifPresent(plugin -> {
                        throw DisabledBundles.error("the command was interrupted", plugin);
                    });
            String detail = failure instanceof StillRunning || failure instanceof SkepException
                    ? ": " + failure.getMessage()
                    : "";
            throw SkepException.state(
                    ErrorCodes.BUNDLE_STOPPED,
                    "the bundle " + bundle.getSymbolicName() + " was stopped while the command was running" + detail,
                    StoppedComponent.startHint(bundle.getSymbolicName()));
        }
    }
}
