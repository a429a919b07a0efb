package org.skep.git.remote;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.osgi.service.component.annotations.Component;

/** Reads repositories over HTTPS and SSH. JGit is loaded with the first connection. */
@Component
public final class JGitRepositories implements Repositories {

    /** Only one commit at a time is in memory in both its downloaded and its archived form. */
    private final Semaphore downloads = new Semaphore(1, true);

    private final Duration idleTimeout;

    public JGitRepositories() {
        this(TransferLimit.IDLE_TIMEOUT);
    }

    JGitRepositories(Duration idleTimeout) {
        this.idleTimeout = idleTimeout;
    }

    @Override
    public Head connect(Remote remote) throws InterruptedException {
        return RemoteHead.connect(remote, downloads, idleTimeout);
    }
}
