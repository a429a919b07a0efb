package org.skep.control;

import org.skep.api.runtime.SwarmImageName;
import org.skep.protocol.Driver;
import org.skep.protocol.Task;

/**
 * Checks whether the caller may perform an action on this node's engine. Such actions do not pass through the leader,
 * which otherwise enforces the rules for host access. The methods only check and do not perform the action: each throws
 * {@code FORBIDDEN} if the caller lacks the permission.
 */
public interface HostAccessGuard {

    void createVolume(String name, Driver driver);

    void createHostNetwork(String name);

    /** @param name the stack, for a build of a stack */
    void buildImage(String name);

    /** Checks that a build of the caller may read the image. */
    void readImage(String image);

    /** Checks that a build of the caller may store an image under the name. */
    void storeImage(SwarmImageName image);

    /** Checks that the caller may run a command in the task or copy files into the task. */
    void modifyTask(Task task);

    void readFiles(Task task);
}
