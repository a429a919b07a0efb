package org.skep.protocol;

import com.google.protobuf.ByteString;
import java.util.Map;
import org.skep.api.util.Sha256;

/** Assigns the stored layouts of a service to its specifications. */
public final class JsonLayouts {

    private JsonLayouts() {}

    public static Map<String, Boolean> of(Service service, ServiceSpec spec) {
        JsonLayout layout = service.getJsonLayout();
        return !layout.getPreviousDigest().isEmpty()
                        && layout.getPreviousDigest().equals(digest(spec))
                ? layout.getPreviousPresentMap()
                : layout.getPresentMap();
    }

    /** Returns the layout to store after a request has replaced the service's specification. */
    public static JsonLayout next(Service before, ServiceSpec spec, JsonLayout requested) {
        Map<String, Boolean> old = of(before, before.getSpec());
        if (requested.getPresentMap().equals(old) && old.equals(of(before, spec))) {
            return before.getJsonLayout();
        }
        return spec.equals(before.getSpec())
                ? requested
                : requested.toBuilder()
                        .putAllPreviousPresent(old)
                        .setPreviousDigest(digest(before.getSpec()))
                        .build();
    }

    private static ByteString digest(ServiceSpec spec) {
        return ByteString.copyFrom(Sha256.of(spec.toByteArray()));
    }
}
