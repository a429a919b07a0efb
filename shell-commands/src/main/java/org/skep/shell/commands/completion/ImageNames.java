package org.skep.shell.commands.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.control.Control;
import org.skep.shell.commands.listing.TableText;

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
