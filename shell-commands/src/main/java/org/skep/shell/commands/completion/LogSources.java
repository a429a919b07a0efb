package org.skep.shell.commands.completion;

import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.control.Control;

/** The service names and task IDs that the log commands accept. */
@Component(service = Candidates.class)
public final class LogSources extends NameCandidates {

    @Activate
    public LogSources(@Reference Control control) {
        super(() -> Stream.concat(
                        control.services().list().stream()
                                .map(service ->
                                        service.getSpec().getAnnotations().getName()),
                        control.tasks().list().stream().map(task -> task.getId()))
                .toList());
    }
}
