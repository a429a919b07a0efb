package org.skep.ingress.traffic;

/**
 * Requests that a task has received, but has not completed. Such requests have no log line yet.
 *
 * @param waiting the requests whose response has not begun
 * @param overdue how many of the waiting requests have certainly waited for ten seconds
 * @param responding the requests whose response has begun, except streams such as WebSockets
 * @param endedStreams the streams that have ended recently, usually because the client has left
 */
public record OpenRequests(long waiting, long overdue, long responding, long endedStreams) {

    public static final OpenRequests NONE = new OpenRequests(0, 0, 0, 0);

    public OpenRequests plus(OpenRequests other) {
        return new OpenRequests(
                waiting + other.waiting,
                overdue + other.overdue,
                responding + other.responding,
                endedStreams + other.endedStreams);
    }

    public long unfinished() {
        return waiting + responding;
    }
}
