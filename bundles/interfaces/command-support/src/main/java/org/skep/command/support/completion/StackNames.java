package org.skep.command.support.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.control.Control;
import org.skep.control.Stacks;

/** The names of all stacks. */
@Component(service = Candidates.class)
public final class StackNames extends NameCandidates {

    @Activate
    public StackNames(@Reference Control control) {
        super(() -> control.services().list().stream()
                .map(service -> service.getSpec().getAnnotations().getLabelsOrDefault(Stacks.LABEL, ""))
                .toList());
    }
}
