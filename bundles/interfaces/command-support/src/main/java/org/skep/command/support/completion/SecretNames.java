package org.skep.command.support.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.control.Control;

/** The names of all secrets. */
@Component(service = Candidates.class)
public final class SecretNames extends NameCandidates {

    @Activate
    public SecretNames(@Reference Control control) {
        super(() -> control.secrets().list().stream()
                .map(secret -> secret.getSpec().getAnnotations().getName())
                .toList());
    }
}
