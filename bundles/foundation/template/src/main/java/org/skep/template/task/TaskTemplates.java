package org.skep.template.task;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.template.Fields;
import org.skep.template.Template;

/**
 * Expands templates in environment variable values, the host name, and the sources, targets, labels and driver options
 * of mounts. The available fields are {@code .Service.ID .Name .Labels}, {@code .Node.ID .Hostname .Platform.OS
 * .Architecture} and {@code .Task.ID .Name .Slot}. For a global service, the slot is the node ID.
 */
public final class TaskTemplates {

    private static final String ACTION_START = "{{";
    private static final Pattern SERVICE_NAME = Pattern.compile("\\{\\{ *\\.Service\\.Name *}}");

    /** The node information that is used to validate templates before a task has a node. */
    private static final NodeFields SAMPLE_NODE = new NodeFields("host", "linux", "x86_64");

    private final Fields data;

    /** The node information (host name and platform) that a task's templates can use. */
    public record NodeFields(String hostname, String os, String architecture) {}

    private TaskTemplates(Task task, NodeFields node) {
        Annotations service = task.getServiceAnnotations();
        data = Fields.of(Map.of(
                "Service",
                Fields.of(
                        Map.of("ID", task.getServiceId(), "Name", service.getName(), "Labels", service.getLabelsMap())),
                "Node",
                Fields.of(Map.of(
                        "ID",
                        task.getNodeId(),
                        "Hostname",
                        node.hostname(),
                        "Platform",
                        Fields.of(Map.of("OS", node.os(), "Architecture", node.architecture())))),
                "Task",
                Fields.of(Map.of("ID", task.getId(), "Name", TaskNames.full(task), "Slot", TaskNames.slot(task)))));
    }

    /**
     * Returns the task's container with all templates expanded.
     *
     * @throws SkepException {@code TEMPLATE_INVALID}, naming the flag and its value
     */
    public static ContainerSpec expand(Task task, NodeFields node) {
        ContainerSpec spec = task.getSpec().getContainer();
        return hasTemplates(spec) ? new TaskTemplates(task, node).expand(spec) : spec;
    }

    /**
     * Validates a service's templates by expanding them for a sample task.
     *
     * @param service the service's name and labels
     * @return the container of the sample task
     * @throws SkepException as {@link #expand}
     */
    public static ContainerSpec check(Annotations service, ContainerSpec spec) {
        Task.Builder task = sampleTask(service);
        task.getSpecBuilder().setContainer(spec);
        return expand(task.build(), SAMPLE_NODE);
    }

    /**
     * Validates one value as a template for a service's tasks.
     *
     * @param service the service's name and labels
     * @return the error message, or empty if the value is valid
     */
    public static Optional<String> problem(Annotations service, String text) {
        if (!text.contains(ACTION_START)) {
            return Optional.empty();
        }
        try {
            expand(sampleTask(service).build(), SAMPLE_NODE, text, Map.of());
            return Optional.empty();
        } catch (SkepException e) {
            return Optional.of(e.line());
        }
    }

    /**
     * Expands the name of a volume for a task.
     *
     * @throws SkepException if the template is invalid
     */
    public static String expandVolumeName(Task task, NodeFields node, String name) {
        return new TaskTemplates(task, node).expand("--mount source", name);
    }

    /**
     * The text with which all results of a template start.
     *
     * @param complete whether no further text follows
     */
    public record FixedStart(String text, boolean complete) {}

    /** Returns the start that a template has for all tasks of a service. */
    public static FixedStart fixedStart(String serviceName, String template) {
        // Templates often start with the service's name, and would otherwise have no fixed start.
        String text = SERVICE_NAME.matcher(template).replaceAll(Matcher.quoteReplacement(serviceName));
        int action = text.indexOf(ACTION_START);
        // An action that starts with "{{-" removes the white space before it.
        return new FixedStart(action < 0 ? text : text.substring(0, action).strip(), action < 0);
    }

    /** Escapes text, so that expanding the result as a template yields exactly the original text. */
    public static String escape(String text) {
        return text.replace(ACTION_START, "{{\"{{\"}}");
    }

    /** As {@link #escape}, for the value of a {@code NAME=VALUE} entry. */
    public static String escapeVariable(String variable) {
        int valueStart = variable.indexOf('=') + 1;
        return variable.substring(0, valueStart) + escape(variable.substring(valueStart));
    }

    private static Task.Builder sampleTask(Annotations service) {
        return Task.newBuilder()
                .setId("task")
                .setServiceId("service")
                .setServiceAnnotations(service)
                .setNodeId("node")
                .setSlot(1);
    }

    /**
     * Expands a templated secret or config for a task.
     *
     * @param functions functions that look up a value by name
     * @throws SkepException if the template is invalid or cannot be rendered
     */
    public static String expand(
            Task task, NodeFields node, String content, Map<String, UnaryOperator<String>> functions) {
        return Template.parse(content, functions).render(new TaskTemplates(task, node).data);
    }

    private static boolean hasTemplates(ContainerSpec spec) {
        return spec.getHostname().contains(ACTION_START)
                || spec.getEnvList().stream().anyMatch(variable -> variable.contains(ACTION_START))
                || spec.getMountsList().stream()
                        .anyMatch(mount -> mount.toString().contains(ACTION_START));
    }

    private ContainerSpec expand(ContainerSpec spec) {
        ContainerSpec.Builder expanded = spec.toBuilder()
                .setHostname(expand("--hostname", spec.getHostname()))
                .clearEnv()
                .clearMounts();
        spec.getEnvList().forEach(variable -> expanded.addEnv(variable(variable)));
        spec.getMountsList().forEach(mount -> expanded.addMounts(mount(mount)));
        return expanded.build();
    }

    /** Expands the value of a {@code NAME=VALUE} entry. The name is not a template. */
    private String variable(String variable) {
        int equals = variable.indexOf('=');
        return variable.substring(0, equals + 1) + expand("--env", variable.substring(equals + 1));
    }

    private Mount mount(Mount mount) {
        Mount.Builder expanded = mount.toBuilder()
                .setSource(expand("--mount source", mount.getSource()))
                .setTarget(expand("--mount target", mount.getTarget()));
        if (mount.hasVolumeOptions()) {
            Mount.VolumeOptions.Builder options = expanded.getVolumeOptionsBuilder();
            options.putAllLabels(expand("--mount volume-label", options.getLabelsMap()));
            if (options.hasDriverConfig()) {
                options.getDriverConfigBuilder()
                        .putAllOptions(expand(
                                "--mount volume-opt", options.getDriverConfig().getOptionsMap()));
            }
        }
        return expanded.build();
    }

    private Map<String, String> expand(String flag, Map<String, String> values) {
        Function<Map.Entry<String, String>, String> value = entry -> expand(flag, entry.getValue());
        return values.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, value));
    }

    private String expand(String flag, String text) {
        if (!text.contains(ACTION_START)) {
            return text;
        }
        try {
            return Template.parse(text).render(data);
        } catch (SkepException e) {
            throw SkepException.user("TEMPLATE_INVALID", flag + " \"" + text + "\": " + e.getMessage(), e.hint());
        }
    }
}
