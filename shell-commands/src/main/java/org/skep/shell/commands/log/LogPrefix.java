package org.skep.shell.commands.log;

import java.util.HashMap;
import java.util.Map;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;
import org.skep.protocol.LogContext;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;

/** Builds the prefix that identifies the task of a log line, such as {@code web.1.vqb0zv1uf4rm@node1}. */
final class LogPrefix {

    private final Control control;
    private final boolean showTaskIds;
    private final boolean noTrunc;
    private final boolean resolveNames;
    private final Map<String, String> prefixesByTaskId = new HashMap<>();
    private final Map<String, String> hostnamesByNodeId = new HashMap<>();
    private int width;

    LogPrefix(Control control, boolean showTaskIds, boolean noTrunc, boolean resolveNames) {
        this.control = control;
        this.showTaskIds = showTaskIds;
        this.noTrunc = noTrunc;
        this.resolveNames = resolveNames;
    }

    String of(LogContext context) {
        String prefix = prefixesByTaskId.get(context.getTaskId());
        if (prefix == null && !context.getTaskName().isEmpty()) {
            prefix = addRemovedTask(context);
        } else if (prefix == null) {
            loadPrefixes(context.getServiceId());
            prefix = prefixesByTaskId.computeIfAbsent(context.getTaskId(), id -> fallbackPrefix(context));
        }
        return prefix + " ".repeat(Math.max(0, width - prefix.length())) + "    | ";
    }

    /** Loads all tasks of the service at once, so that their prefixes have the same width. */
    private void loadPrefixes(String serviceId) {
        if (!serviceId.isEmpty()) {
            loadHostnames();
            for (Task task : control.tasks().allOfService(serviceId)) {
                String name = resolveNames
                        ? TaskNames.of(task)
                        : TableText.shortId(task.getServiceId(), noTrunc) + "." + TaskNames.place(task);
                add(name, task.getId(), task.getNodeId());
            }
        }
    }

    /** The managers no longer store a removed task, so its node sends the task's name with each line. */
    private String addRemovedTask(LogContext context) {
        if (!hostnamesByNodeId.containsKey(context.getNodeId())) {
            loadHostnames();
        }
        String taskName = context.getTaskName();
        String slot = taskName.substring(taskName.lastIndexOf('.') + 1);
        String name = resolveNames ? taskName : TableText.shortId(context.getServiceId(), noTrunc) + "." + slot;
        return add(name, context.getTaskId(), context.getNodeId());
    }

    private void loadHostnames() {
        for (Node node : control.nodes().list()) {
            hostnamesByNodeId.put(node.getId(), node.getDescription().getHostname());
        }
    }

    private String add(String name, String taskId, String nodeId) {
        String shortNodeId = TableText.shortId(nodeId, noTrunc);
        String node = resolveNames ? hostnamesByNodeId.getOrDefault(nodeId, shortNodeId) : shortNodeId;
        String prefix = name + (showTaskIds ? "." + TableText.shortId(taskId, noTrunc) : "") + "@" + node;
        prefixesByTaskId.put(taskId, prefix);
        width = Math.max(width, prefix.length());
        return prefix;
    }

    private String fallbackPrefix(LogContext context) {
        return TableText.shortId(context.getTaskId(), noTrunc) + "@" + TableText.shortId(context.getNodeId(), noTrunc);
    }
}
