package org.skep.control;

import org.skep.protocol.Driver;
import org.skep.protocol.Task;

/**
 * Checks whether the caller may perform an action on this node's engine. Such actions do not pass through the leader,
 * which otherwise enforces the rules for host access. The methods only check and do not perform the action: each throws
 * {@code FORBIDDEN} if the caller lacks the permission.
 */
public interface HostAccessGuard {

    void createVolume(String name, Driver driver);

    void createNetwork(String name, String driver);

    void buildImage(String name);

    /** Checks that the caller may run a command in the task or copy files into the task. */
    void modifyTask(Task task);

    void readFiles(Task task);
}
