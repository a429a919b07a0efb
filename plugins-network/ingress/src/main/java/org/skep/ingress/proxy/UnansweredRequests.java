package org.skep.ingress.proxy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.skep.ingress.traffic.NodeTraffic;
import org.skep.ingress.traffic.OpenRequests;

/**
 * Finds the requests whose task closed the connection without a response. If the client uses HTTP/2 or has sent an
 * earlier request on its connection, HAProxy closes the request without a log line or an error count. Such a request
 * remains only as a session of the server that has no other result. The open sessions without a result are the
 * {@link OpenRequests}. Not thread-safe.
 */
final class UnansweredRequests {
    /** Counts each server's responses that are meant to stay open. */
    static final String STREAM_RULES = """
                acl stream status 101
                acl stream res.hdr(content-type) -i -m beg text/event-stream application/grpc
                acl stream res.hdr(content-type) -i -m beg application/x-ndjson multipart/x-mixed-replace
                http-response track-sc2 srv_name table streams if stream
            """;

    static final String STREAM_TABLE =
            "backend streams\n    stick-table type string len 64 size 100k expire 30m store conn_cnt,conn_cur\n";

    /** Has the server, the number of its streams, and the number of those that are open. */
    static final Pattern STREAM_ENTRY = Pattern.compile("key=(\\S+) .*conn_cnt=(\\d+) conn_cur=(\\d+)");

    /** The columns of {@code show stat} that count the other ends of a session. One session can add to two columns. */
    private static final List<String> RESULTS = List.of(
            "hrsp_1xx",
            "hrsp_2xx",
            "hrsp_3xx",
            "hrsp_4xx",
            "hrsp_5xx",
            "hrsp_other",
            "econ",
            "eresp",
            "wretr",
            "wredis",
            "cli_abrt");

    /** Polls are two seconds apart. */
    private static final int POLLS_UNTIL_OVERDUE = 5;

    private final NodeTraffic traffic;

    /** The number of sessions by server at each of the last polls, oldest first. */
    private final Deque<Map<String, Long>> earlierSessions = new ArrayDeque<>();
    /** The sessions without a result that are already counted, by server. Null before the first poll. */
    private Map<String, Long> counted;

    private AdminSocket polled;

    UnansweredRequests(NodeTraffic traffic) {
        this.traffic = traffic;
    }

    /** Counts the new requests. Routes that share their servers cannot be told apart, so the first route gets all. */
    void poll(AdminSocket socket, ProxyPlan plan) throws IOException {
        // The counters start again in a new process.
        if (!socket.equals(polled)) {
            earlierSessions.clear();
            traffic.openRequests().processReplaced();
            polled = socket;
        }
        Map<String, Long> current = new HashMap<>();
        Map<String, Long> sessions = new HashMap<>();
        Map<String, Long> oldSessions =
                earlierSessions.size() < POLLS_UNTIL_OVERDUE ? Map.of() : earlierSessions.remove();
        Map<String, OpenRequests> open = new HashMap<>();
        List<String> lines = socket.run("show stat -1 4 -1").lines().toList();
        List<String> header = List.of(lines.get(0).split(","));
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = line.split(",", -1);
            ToLongFunction<String> column = name -> Long.parseLong("0" + fields[header.indexOf(name)]);
            // An open session may or may not have its result yet.
            long atMost = column.applyAsLong("stot")
                    - RESULTS.stream().mapToLong(column).sum();
            long atLeast = atMost - column.applyAsLong("scur");
            String server = fields[0] + "/" + fields[1];
            long before = counted == null ? atMost : Math.min(counted.getOrDefault(server, 0L), atMost);
            current.put(server, Math.max(before, atLeast));
            if (atLeast > before) {
                count(plan, fields[1], atLeast - before);
            }
            sessions.put(server, column.applyAsLong("stot"));
            long waiting = atMost - current.get(server);
            long recent = sessions.get(server) - oldSessions.getOrDefault(server, 0L);
            long overdue = Math.max(0, waiting - recent);
            open.merge(
                    Server.taskIdOf(fields[1]),
                    new OpenRequests(waiting, overdue, column.applyAsLong("scur") - waiting, 0),
                    OpenRequests::plus);
        }
        Map<String, Long> streams = subtractStreams(socket, open);
        counted = current;
        earlierSessions.add(sessions);
        traffic.openRequests().set(open, streams);
    }

    /** Returns how many streams each task has started. */
    private static Map<String, Long> subtractStreams(AdminSocket socket, Map<String, OpenRequests> byTask)
            throws IOException {
        Map<String, Long> streams = new HashMap<>();
        STREAM_ENTRY.matcher(socket.run("show table streams")).results().forEach(entry -> {
            long started = Long.parseLong(entry.group(2));
            long open = Long.parseLong(entry.group(3));
            byTask.computeIfPresent(
                    Server.taskIdOf(entry.group(1)),
                    (task, requests) -> requests.plus(
                            new OpenRequests(0, 0, -Math.min(open, requests.responding()), started - open)));
            streams.merge(Server.taskIdOf(entry.group(1)), started, Long::sum);
        });
        return streams;
    }

    private void count(ProxyPlan plan, String serverName, long requests) {
        for (RouteAction route : plan.routes().entries().values()) {
            for (Server server : plan.pools().entries().getOrDefault(route.pool(), Set.of())) {
                if (server.name().equals(serverName)) {
                    traffic.addUnanswered(route.address(), server.taskId(), requests);
                    return;
                }
            }
        }
    }
}
