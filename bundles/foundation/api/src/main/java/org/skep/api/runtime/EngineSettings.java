package org.skep.api.runtime;

import java.util.List;

/** An OSGi service with the flags and the {@code daemon.json} of this host's Docker Engine, which its API omits. */
public interface EngineSettings {

    /** Returns whether an engine runs on this host, and its settings can be read. */
    boolean areKnown();

    /** @param key the name in {@code daemon.json}, such as {@code dns} */
    List<String> values(String key);
}
