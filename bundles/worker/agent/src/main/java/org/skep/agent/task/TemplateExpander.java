package org.skep.agent.task;

import java.util.function.Supplier;
import org.skep.agent.state.TaskRecord;
import org.skep.api.SkepException;
import org.skep.protocol.ContainerSpec;
import org.skep.template.task.TaskTemplates;

/** Expands the templates in a task's container spec once, before any resource is created for the task. */
public final class TemplateExpander {

    private final Supplier<TaskTemplates.NodeFields> nodeInfo;

    /** @param nodeInfo supplies this node's values for templates; may block */
    public TemplateExpander(Supplier<TaskTemplates.NodeFields> nodeInfo) {
        this.nodeInfo = nodeInfo;
    }

    /** @throws SkepException if a template cannot be expanded; the task is rejected */
    void expand(TaskRecord record) {
        if (record.content().getExpanded() || !record.task().getSpec().hasContainer()) {
            return;
        }
        ContainerSpec expanded = TaskTemplates.expand(record.task(), nodeInfo.get());
        record.update(builder -> {
            builder.setExpanded(true).getTaskBuilder().getSpecBuilder().setContainer(expanded);
            return builder;
        });
    }
}
