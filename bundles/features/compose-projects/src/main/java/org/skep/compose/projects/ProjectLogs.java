package org.skep.compose.projects;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.skep.api.command.Session;
import org.skep.command.support.log.LogPrinter;
import org.skep.control.Logs;
import org.skep.protocol.LogContext;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;

/** Prints the logs of a project's tasks, with Docker Compose's {@code SERVICE-1 |} prefix. */
public final class ProjectLogs {

    private final ProjectServices projectServices;
    private final Session session;
    private final boolean prefixes;
    private final boolean timestamps;
    private final Map<String, String> namesByTaskId = new HashMap<>();

    public ProjectLogs(ProjectServices projectServices, Session session, boolean prefixes, boolean timestamps) {
        this.projectServices = projectServices;
        this.session = session;
        this.prefixes = prefixes;
        this.timestamps = timestamps;
    }

    /** @param services the services to show, or empty for all */
    public void print(List<Service> services, Logs.Query query) throws InterruptedException {
        List<String> serviceIds = services.stream().map(Service::getId).toList();
        Function<LogContext, String> prefix = prefixes ? this::prefix : any -> "";
        LogPrinter printer = new LogPrinter(session, prefix, timestamps, /* details= */ false);
        projectServices
                .control()
                .logs()
                .read(
                        Logs.STACK + projectServices.project(),
                        query,
                        messages -> printer.print(messages.stream()
                                .filter(message -> serviceIds.isEmpty()
                                        || serviceIds.contains(
                                                message.getContext().getServiceId()))
                                .toList()),
                        printer::warn);
        printer.endLines();
    }

    private String prefix(LogContext context) {
        if (!namesByTaskId.containsKey(context.getTaskId())) {
            for (Task task : projectServices.tasks()) {
                String suffix = PreStartSteps.isStep(task) ? TaskNames.place(task) : Long.toString(task.getSlot());
                namesByTaskId.put(task.getId(), projectServices.name(task) + "-" + suffix);
            }
        }
        String name = namesByTaskId.computeIfAbsent(context.getTaskId(), taskId -> taskId);
        int width =
                namesByTaskId.values().stream().mapToInt(String::length).max().orElse(0);
        return name + " ".repeat(width - name.length()) + "  | ";
    }
}
