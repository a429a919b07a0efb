package org.skep.docker.api.engine;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.access.Permission;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.http.ErrorResponse;
import org.skep.docker.api.http.IgnoredFields;
import org.skep.docker.api.swarm.LogEndpoints;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.Tree;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.reach.ProcessList;
import org.skep.protocol.reach.ProcessRow;

/** Handles container requests for tasks that run on other nodes: inspect, logs, stats, top and exec. */
final class RemoteTaskHandler {

    private static final String CONTAINERS = "containers";
    private static final Set<String> READ_OPERATIONS = Set.of("json", "logs", "stats", "top");
    private static final int MAX_EXECS = 1000;
    private static final long EXEC_RETENTION_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int MULTIPLEXED_CONTENT_TYPE_MINOR_VERSION = 42;
    private static final int ID_BYTES = 32;
    private static final int MAX_TERMINAL_SIZE = 9999;

    private final Supplier<Optional<Control>> control;
    private final TaskContainerLookup containerLookup;
    private final DisconnectWatcher disconnectWatcher;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, RemoteTaskExec> execs = new ConcurrentHashMap<>();

    RemoteTaskHandler(Supplier<Optional<Control>> control, DisconnectWatcher disconnectWatcher) {
        this.control = control;
        this.containerLookup = new TaskContainerLookup(control);
        this.disconnectWatcher = disconnectWatcher;
    }

    static boolean isExecCreate(EngineRequest request) {
        return request.matches("POST", CONTAINERS, "exec");
    }

    /**
     * Handles the request if it refers to a task's container.
     *
     * @param body the request body
     * @return whether a response was sent
     */
    boolean handle(ApiCall call, byte[] body) throws IOException {
        EngineRequest request = EngineRequest.of(call);
        boolean isAttach = request.matches("POST", CONTAINERS, "attach");
        if (!isExecCreate(request)
                && !isAttach
                && READ_OPERATIONS.stream().noneMatch(operation -> request.matches("GET", CONTAINERS, operation))) {
            return false;
        }
        Optional<Task> task = containerLookup.find(request.reference());
        if (task.isEmpty()
                || request.matches("GET", CONTAINERS, "json") && refersToTask(task.get(), request.reference())) {
            return false;
        }
        if (isAttach) {
            throw SkepException.user(
                    ErrorCodes.NOT_FOUND,
                    "cannot attach to task " + TaskNames.full(task.get()) + ": it runs on another node",
                    "use \"docker exec\" or \"docker logs\"");
        }
        if (isExecCreate(request)) {
            call.respond(201, Map.of("Id", createExec(call, task.get(), JsonReader.read(body))));
        } else {
            handleRead(call, request.target().segments().get(2), task.get());
        }
        return true;
    }

    /**
     * Returns whether the reference names the task itself rather than a container. A task of the process runtime uses
     * the task ID as the container ID, and a client that inspects that ID expects the task object.
     */
    private static boolean refersToTask(Task task, String reference) {
        return task.getId().startsWith(reference) && task.getId().equals(TaskContainerLookup.containerId(task));
    }

    private void handleRead(ApiCall call, String operation, Task task) throws IOException {
        try {
            switch (operation) {
                case "logs" -> new LogEndpoints(requireControl(), disconnectWatcher).streamLogs(call, task);
                case "stats" -> new RemoteTaskStats(this::requireControl, disconnectWatcher).respond(call, task);
                case "top" -> call.respond(processes(task, call.query("ps_args").orElse("")));
                default -> call.respond(TaskContainerJson.of(task));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lists the task's processes, as {@code docker top} shows them, by querying the task's node. */
    private Map<String, Object> processes(Task task, String options) throws InterruptedException {
        ProcessList list = requireControl().taskAccess().processes(task.getId(), options);
        return new Tree()
                .put("Titles", list.getTitlesList())
                .put("Processes", Tree.list(list.getProcessesList(), ProcessRow::getValuesList))
                .build();
    }

    private Control requireControl() {
        return control.get()
                .orElseThrow(() -> SkepException.resource(
                        "STOPPING", "the swarm control service of this node is not running", "try again", null));
    }

    private String createExec(ApiCall call, Task task, JsonValue json) {
        // Check now that the user may modify this task, which may have access to its host. The leader repeats the check
        // when the command starts, but a detached command could not report the error to the client.
        requireControl().hostAccess().modifyTask(task);
        List<String> command = stringList(json, "Cmd");
        if (command.isEmpty()) {
            throw SkepException.user("INVALID_ARGUMENT", "No exec command specified", "Cmd");
        }
        if (flag(json, "Privileged")) {
            throw SkepException.user(
                    ErrorCodes.NOT_SUPPORTED, "privileged exec is not supported in a task", "omit --privileged");
        }
        // Docker reads detach keys only from a terminal.
        if (flag(json, "Tty") && flag(json, "AttachStdin")) {
            IgnoredFields.log("exec in a task", json, "DetachKeys");
        }
        ExecStart start = ExecStart.newBuilder()
                .setTaskId(task.getId())
                .addAllCommand(command)
                .addAllEnv(stringList(json, "Env"))
                .setUser(json.get("User").map(JsonValue::text).orElse(""))
                .setWorkdir(json.get("WorkingDir").map(JsonValue::text).orElse(""))
                .setInput(flag(json, "AttachStdin"))
                .setTerminal(flag(json, "Tty"))
                .build();
        // At the limit, idle exec instances expire sooner.
        execs.values()
                .removeIf(exec ->
                        exec.isIdleFor(execs.size() < MAX_EXECS ? EXEC_RETENTION_NANOS : TimeUnit.SECONDS.toNanos(10)));
        if (execs.size() >= MAX_EXECS) {
            throw SkepException.resource(
                    "TOO_MANY_EXECS",
                    "cannot create the exec instance: the limit of " + MAX_EXECS + " is reached",
                    "try again later",
                    null);
        }
        byte[] bytes = new byte[ID_BYTES];
        random.nextBytes(bytes);
        String id = HexFormat.of().formatHex(bytes);
        RemoteTaskExec exec = new RemoteTaskExec(
                id,
                TaskContainerLookup.containerId(task),
                start,
                new RemoteTaskExec.Streams(flag(json, "AttachStdout"), flag(json, "AttachStderr")),
                call.requester(),
                disconnectWatcher);
        applySize(json, exec);
        execs.put(id, exec);
        return id;
    }

    private static List<String> stringList(JsonValue object, String name) {
        return object.get(name).map(list -> list.list(JsonValue::text)).orElse(List.of());
    }

    private static boolean flag(JsonValue object, String name) {
        return object.get(name).map(JsonValue::flag).orElse(false);
    }

    /**
     * Handles the request if it refers to an exec instance that the same user created in a task.
     *
     * @return whether a response was sent
     */
    boolean handleExec(ApiCall call) throws IOException {
        List<String> segments = call.target().segments();
        RemoteTaskExec exec =
                segments.size() == 3 && segments.get(0).equals("exec") ? execs.get(segments.get(1)) : null;
        if (exec == null
                || !exec.isOwnedBy(call.requester().getUser())
                || !call.principal().has(Permission.EXEC)) {
            return false;
        }
        switch (call.exchange().method() + " " + segments.get(2)) {
            case "GET json" -> call.respond(exec.toJson());
            case "POST resize" -> {
                exec.resize(terminalDimension(call, "w"), terminalDimension(call, "h"));
                call.respondEmpty(200);
            }
            case "POST start" -> start(call, exec);
            default -> throw ErrorResponse.pageNotFound();
        }
        return true;
    }

    private static void applySize(JsonValue options, RemoteTaskExec exec) {
        options.get("ConsoleSize")
                .filter(size -> !size.isEmpty())
                .map(size -> size.list(number -> (int) number.between(0, MAX_TERMINAL_SIZE)))
                .filter(size -> size.size() == 2)
                .ifPresent(size -> exec.resize(size.get(1), size.get(0)));
    }

    private void start(ApiCall call, RemoteTaskExec exec) throws IOException {
        JsonValue options = call.body();
        applySize(options, exec);
        if (flag(options, "Detach")) {
            exec.detach(requireControl().taskAccess());
            call.respondEmpty(200);
        } else {
            exec.run(
                    requireControl().taskAccess(),
                    call.exchange(),
                    !call.version().isBefore(MULTIPLEXED_CONTENT_TYPE_MINOR_VERSION));
        }
    }

    private static int terminalDimension(ApiCall call, String name) {
        String text = call.query(name).orElse("");
        if (!text.matches("\\d{1,4}")) {
            throw SkepException.user("INVALID_ARGUMENT", "\"" + text + "\" is not a valid terminal size", name + "=80");
        }
        return Integer.parseInt(text);
    }
}
