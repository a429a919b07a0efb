package org.skep.ingress.traffic;

/**
 * Requests that a task has received, but whose response has not begun. Such requests have no log line yet.
 *
 * @param overdue how many of the requests have certainly waited for ten seconds
 */
public record OpenRequests(long waiting, long overdue) {

    public static final OpenRequests NONE = new OpenRequests(0, 0);

    public OpenRequests plus(OpenRequests other) {
        return new OpenRequests(waiting + other.waiting, overdue + other.overdue);
    }
}
