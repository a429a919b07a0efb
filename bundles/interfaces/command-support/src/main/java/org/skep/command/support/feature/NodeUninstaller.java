package org.skep.command.support.feature;

import java.util.List;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;

/** Removes Skep and its state from hosts, and removes the hosts' nodes from the swarm. */
public interface NodeUninstaller {

    /** @param nodes the host names or IDs of the nodes */
    Outcome uninstall(List<String> nodes, SshOptions ssh, Session session) throws InterruptedException;
}
