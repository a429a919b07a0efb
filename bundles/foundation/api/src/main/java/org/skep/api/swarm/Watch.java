package org.skep.api.swarm;

import org.osgi.annotation.versioning.ProviderType;

/** An active watch. Skep closes a plug-in's remaining watches when the plug-in releases the service. */
@ProviderType
public interface Watch extends AutoCloseable {

    @Override
    void close();
}
