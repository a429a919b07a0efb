package org.skep.ingress.proxy;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Reads which tasks a HAProxy process uses. */
record TaskSessions(AdminSocket socket) {

    // HAProxy never moves the columns of "show stat".
    private static final int SERVER_NAME = 1;
    private static final int CURRENT_SESSIONS = 4;
    private static final int STATUS = 17;

    /** Returns the IDs of the tasks that can get requests, or have open requests other than endless streams. */
    Set<String> busyTasks() throws IOException {
        Set<String> busy = new HashSet<>();
        Map<String, Long> open = new HashMap<>();
        socket.run("show stat -1 4 -1")
                .lines()
                .skip(1)
                .map(line -> line.split(",", -1))
                .forEach(fields -> {
                    String task = Server.taskIdOf(fields[SERVER_NAME]);
                    open.merge(task, Long.parseLong(fields[CURRENT_SESSIONS]), Long::sum);
                    if (!fields[STATUS].startsWith("MAINT")) {
                        busy.add(task);
                    }
                });
        UnansweredRequests.STREAM_ENTRY
                .matcher(socket.run("show table streams"))
                .results()
                .forEach(entry ->
                        open.merge(Server.taskIdOf(entry.group(1)), -Long.parseLong(entry.group(3)), Long::sum));
        open.forEach((task, requests) -> {
            if (requests > 0) {
                busy.add(task);
            }
        });
        return busy;
    }
}
