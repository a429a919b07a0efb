package org.skep.http;

import java.time.Duration;

/** A response listener: a service that is notified of every response from a registered handler. It must not block. */
public interface AnswerListener {

    /**
     * Called just before the response headers are sent. The body may take much longer.
     *
     * @param elapsed the time since the request headers were received
     */
    void answered(Exchange exchange, int status, Duration elapsed);
}
