package org.skep.command.support.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.control.Control;

/** The names of all volumes. */
@Component(service = Candidates.class)
public final class VolumeNames extends NameCandidates {

    @Activate
    public VolumeNames(@Reference Control control) {
        super(() -> control.volumes().list().stream()
                .map(volume -> volume.getSpec().getAnnotations().getName())
                .toList());
    }
}
