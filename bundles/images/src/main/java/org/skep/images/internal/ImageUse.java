package org.skep.images.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.runtime.SwarmImageName;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.revision.Revision;
import org.skep.store.View;

/**
 * A reference to a stored image in the specification of a service.
 *
 * @param current false if only a rollback would restore the specification
 */
record ImageUse(SwarmImageName image, String service, boolean current) {

    /** Returns the references in the services and in the revisions of services and stacks. */
    static List<ImageUse> all(View view) {
        List<ImageUse> uses = new ArrayList<>();
        for (Service service : view.services().all()) {
            of(service.getSpec(), /* current= */ true).ifPresent(uses::add);
            of(service.getPreviousSpec(), /* current= */ false).ifPresent(uses::add);
        }
        for (Revision revision : view.revisions().all()) {
            Stream.concat(Stream.of(revision.getSpec()), revision.getStack().getServicesList().stream())
                    .forEach(spec -> of(spec, /* current= */ false).ifPresent(uses::add));
        }
        return uses;
    }

    private static Optional<ImageUse> of(ServiceSpec spec, boolean current) {
        return SwarmImageName.of(spec.getTask().getContainer().getImage())
                .map(image -> new ImageUse(image, spec.getAnnotations().getName(), current));
    }
}
