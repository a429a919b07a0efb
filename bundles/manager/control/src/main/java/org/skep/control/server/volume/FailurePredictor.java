package org.skep.control.server.volume;

import org.skep.protocol.Volume;
import org.skep.protocol.volume.DataRow;
import org.skep.store.View;

/** The OSGi service of the feature that applies the policy {@code restore}. */
public interface FailurePredictor {
    /** Returns the volume's row of the data table, with the effect of the policy. */
    DataRow predict(View view, Volume volume, DataRow row);
}
