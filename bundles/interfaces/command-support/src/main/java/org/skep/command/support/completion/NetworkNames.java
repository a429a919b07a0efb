package org.skep.command.support.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.control.Control;

/** The names of all networks. */
@Component(service = Candidates.class)
public final class NetworkNames extends NameCandidates {

    @Activate
    public NetworkNames(@Reference Control control) {
        super(() -> control.networks().list().stream()
                .map(network -> network.getSpec().getAnnotations().getName())
                .toList());
    }
}
