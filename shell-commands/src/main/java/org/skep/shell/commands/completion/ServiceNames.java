package org.skep.shell.commands.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.control.Control;

/** The names of all services. */
@Component(service = Candidates.class)
public final class ServiceNames extends NameCandidates {

    @Activate
    public ServiceNames(@Reference Control control) {
        super(() -> control.services().list().stream()
                .map(service -> service.getSpec().getAnnotations().getName())
                .toList());
    }
}
