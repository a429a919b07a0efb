package org.skep.api.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A runtime driver, which runs tasks on this node. The driver creates one {@link TaskController} per task, and needs no
 * knowledge of the swarm.
 *
 * <p>Register the driver as a component with the property {@code skep.driver=<name>}. Unless stated otherwise, methods
 * may block and may be called concurrently.
 */
public interface RuntimeDriver {

    /**
     * The {@link org.skep.api.SkepException} code for a temporary failure, such as an unavailable engine. The task is
     * neither rejected nor failed, and the call is retried later. Volume and network drivers may use it too.
     */
    String UNAVAILABLE = "ENGINE_UNAVAILABLE";

    /** Like {@link #UNAVAILABLE}, for a start whose health check has used up its retries, but may still pass. */
    String UNHEALTHY = "TASK_NOT_HEALTHY_YET";

    /** The code for an image that its registry does not have. The scheduler then prefers other nodes. */
    String IMAGE_NOT_FOUND = "IMAGE_NOT_FOUND";

    /** Like {@link #IMAGE_NOT_FOUND}, for a pull that has failed for another reason. */
    String IMAGE_UNAVAILABLE = "IMAGE_UNAVAILABLE";

    /**
     * Returns information about the runtime and its host.
     *
     * @throws org.skep.api.SkepException if the engine is unavailable
     */
    RuntimeInfo info();

    /**
     * Returns the directories on this host in which the runtime stores images and containers. The node gets no new
     * tasks while one of their disks is full. Must not block.
     */
    default List<Path> dataDirectories() {
        return List.of();
    }

    /**
     * Measures what uses the runtime's disks on this host, for {@code doctor}. Should return within five seconds, even
     * if the result is then incomplete.
     *
     * @throws org.skep.api.SkepException if the engine is unavailable
     */
    default List<DiskConsumer> diskConsumers() {
        return List.of();
    }

    /**
     * Creates the controller for a task, without starting anything. If a previous daemon run left the task running, the
     * controller must adopt it, so that {@code prepare} and {@code start} have nothing to do.
     *
     * @throws org.skep.api.SkepException if the driver does not support a setting of the task; the task is rejected
     *     with that message
     */
    TaskController controller(TaskDescription task);

    /**
     * Whether tasks can join networks. If they cannot, each ingress port is mapped to a host port, and the routing mesh
     * forwards the task's traffic to that port.
     */
    default boolean joinsNetworks() {
        return true;
    }

    /**
     * Returns the runtime's own volumes. If there are any, tasks get mounts of the type {@link TaskMount.Type#VOLUME}
     * for the volumes that no volume driver of Skep provides.
     */
    default Optional<RuntimeVolumes> volumes() {
        return Optional.empty();
    }

    /**
     * Maps a user and group inside a task to the IDs on the host. They differ if the runtime remaps user namespaces.
     *
     * @throws org.skep.api.SkepException if the engine is unavailable
     */
    default FileOwner onHost(FileOwner owner) {
        return owner;
    }

    /**
     * Resolves an image reference to its current digest in the registry.
     *
     * @param registryAuth the credentials, encoded as in the {@code X-Registry-Auth} header; empty for none
     * @return empty if this driver does not use registries
     * @throws org.skep.api.SkepException if the registry is unavailable or does not have the image
     */
    default Optional<ResolvedImage> resolve(String image, String registryAuth) {
        return Optional.empty();
    }

    /**
     * Makes sure that this node has an image. An update calls this method before it stops a working task.
     *
     * @param registryAuth as for {@link #resolve}
     * @throws org.skep.api.SkepException if the node does not have the image, and cannot get it
     */
    default void pullIfMissing(String image, String registryAuth) throws InterruptedException {}

    /**
     * Returns the tags of the images that were built or loaded on this node, such as {@code web:v1}. If a task's image
     * cannot be pulled, the scheduler prefers the nodes that report the image.
     *
     * @throws org.skep.api.SkepException if the engine is unavailable
     */
    default Set<String> localImages() {
        return Set.of();
    }

    /**
     * Verifies credentials by logging in to their registry.
     *
     * @return the credentials to store; empty if this driver does not use registries
     * @throws org.skep.api.SkepException if the registry rejects the credentials or is unavailable
     */
    default Optional<RegistryCredentials> verify(RegistryCredentials credentials) {
        return Optional.empty();
    }

    /**
     * Removes this driver's resources for all tasks except the given ones. This cleans up after tasks that ended or
     * moved while the daemon was down. Must not touch resources that other programs created.
     *
     * @throws org.skep.api.SkepException if something could not be removed; the call is retried later
     */
    void retain(Set<String> taskIds);
}
