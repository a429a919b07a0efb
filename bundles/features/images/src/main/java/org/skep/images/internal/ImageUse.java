package org.skep.images.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.runtime.SwarmImageName;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.revision.Revision;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;

/**
 * A reference to a stored image in the specification of a service.
 *
 * @param current false if the specification is only in a history
 */
record ImageUse(SwarmImageName image, String service, boolean current) {

    /** Returns the references in the services and in the revisions of services and stacks. */
    static List<ImageUse> all(View view) {
        List<ImageUse> uses = new ArrayList<>();
        SpecsInUse.required(view).forEach(spec -> uses.addAll(of(spec, /* current= */ true)));
        SpecsInUse.restorable(view).forEach(spec -> uses.addAll(of(spec, /* current= */ false)));
        for (Revision revision : view.revisions().all()) {
            Stream.concat(Stream.of(revision.getSpec()), revision.getStack().getServicesList().stream())
                    .forEach(spec -> uses.addAll(of(spec, /* current= */ false)));
        }
        return uses;
    }

    /** Returns the references of a service and of its pre-start steps. */
    static List<ImageUse> of(ServiceSpec spec, boolean current) {
        Stream<String> stepImages = spec.getTask().getPreStartList().stream().map(PreStartStep::getImage);
        return Stream.concat(Stream.of(spec.getTask().getContainer().getImage()), stepImages)
                .flatMap(image -> SwarmImageName.of(image).stream())
                .map(image -> new ImageUse(image, spec.getAnnotations().getName(), current))
                .toList();
    }
}
