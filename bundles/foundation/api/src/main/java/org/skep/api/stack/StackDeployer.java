package org.skep.api.stack;

import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;
import org.skep.api.command.Session;

/** Deploys stacks on behalf of users. The methods work on any manager. Thread-safe. */
@ProviderType
public interface StackDeployer {

    /**
     * Returns the user of a command.
     *
     * @throws org.skep.api.SkepException {@code FORBIDDEN} if the user exists only on this node, because another leader
     *     could not check the rights of that user
     */
    StackUser userOf(Session session);

    /** Returns the user of a command if that user has fewer rights than the owner of a deploy. */
    Optional<StackUser> lesserUser(Session session, StackUser owner);

    /**
     * Checks that the user may currently deploy the stack and use the secrets with these names.
     *
     * @throws org.skep.api.SkepException {@code USER_REMOVED}, {@code FORBIDDEN} or {@code NOT_FOUND}
     */
    void authorize(StackUser user, String stack, List<String> secrets) throws InterruptedException;

    /**
     * Runs {@code stack deploy --detach STACK -} with the user's current rights, and builds the images of services that
     * have a {@code build} section. The project cannot read the files or variables of the host. Returns when the
     * revision is stored. Builds take long, so a controller calls this method in an
     * {@linkplain org.skep.api.swarm.Operations operation}.
     *
     * @param flags further flags of the command, such as {@code --prune}
     * @param archive a tar archive that may be compressed with gzip. The revision records the commit of an archive in
     *     the format of {@code git archive}.
     * @param output receives the lines that the command prints, possibly on other threads
     * @throws org.skep.api.SkepException {@code DEPLOY_FAILED} with the command's errors
     */
    void deploy(StackUser user, String stack, List<String> flags, InputStream archive, Consumer<String> output)
            throws InterruptedException;

    /** Whether a registry has the image now, and lets the user read it. Waits up to about 10 seconds. */
    boolean imageExists(StackUser user, String image) throws InterruptedException;

    /**
     * Compares the services of a stack with one of the stack's revisions. A replica count that a plug-in manages is no
     * difference, and neither is a new digest of the same image tag.
     *
     * @return the differences, such as {@code replicas 2 -> 5}, by service name
     * @throws org.skep.api.SkepException {@code NO_SUCH_REVISION}
     */
    Map<String, String> drift(String stack, long revision) throws InterruptedException;
}
