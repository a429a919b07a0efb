package org.skep.shell.commands.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.control.Control;

/** The full names of all tasks. */
@Component(service = Candidates.class)
public final class TaskCandidates extends NameCandidates {

    @Activate
    public TaskCandidates(@Reference Control control) {
        super(() -> control.tasks().list().stream()
                .map(org.skep.protocol.TaskNames::full)
                .toList());
    }
}
