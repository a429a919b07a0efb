package org.skep.command.support.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.control.Control;

/** The names of all configs. */
@Component(service = Candidates.class)
public final class ConfigNames extends NameCandidates {

    @Activate
    public ConfigNames(@Reference Control control) {
        super(() -> control.configs().list().stream()
                .map(config -> config.getSpec().getAnnotations().getName())
                .toList());
    }
}
