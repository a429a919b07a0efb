package org.skep.api.schedule;

import java.time.Instant;
import org.osgi.annotation.versioning.ProviderType;

/** A sequence of due times. A fixed local time is due exactly once, also when daylight saving time starts or ends. */
@ProviderType
public interface Schedule {

    /** Returns the first due time that is later than the given time. */
    Instant next(Instant after);
}
