package org.skep.shell.commands.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.control.Control;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;

/** The names of running tasks, as {@code SERVICE.SLOT}. */
@Component(service = Candidates.class)
public final class RunningTasks extends NameCandidates {

    @Activate
    public RunningTasks(@Reference Control control) {
        super(() -> control.tasks().list().stream()
                .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                .map(TaskNames::of)
                .toList());
    }
}
