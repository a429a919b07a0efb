package org.skep.control.plugin;

import java.util.List;
import org.skep.api.swarm.ServiceOption;

/** The service options that the running plug-ins of this node declare. Available on every node. */
public interface ServiceOptions {

    /** Returns the current options. The names are unique. */
    List<ServiceOption> all();
}
