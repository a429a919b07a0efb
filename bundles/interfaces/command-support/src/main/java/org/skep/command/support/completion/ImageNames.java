package org.skep.command.support.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.listing.TableText;
import org.skep.control.Control;

/** The images that services use, without their digests. */
@Component(service = Candidates.class)
public final class ImageNames extends NameCandidates {

    @Activate
    public ImageNames(@Reference Control control) {
        super(() -> control.services().list().stream()
                .map(service -> TableText.shortImage(
                        service.getSpec().getTask().getContainer().getImage(), false))
                .toList());
    }
}
