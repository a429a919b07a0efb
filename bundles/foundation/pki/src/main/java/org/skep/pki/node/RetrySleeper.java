package org.skep.pki.node;

import java.time.Duration;

/** Sleeps between two attempts. Tests replace it. */
@FunctionalInterface
interface RetrySleeper {

    void sleep(Duration duration) throws InterruptedException;
}
