package org.skep.git;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.skep.api.stack.StackUser;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmTransaction;

/** The stored state of a stack besides its {@link Source}. Each record is a resource with the name of the stack. */
public final class SyncState {

    /** Present from a webhook until the end of the check that it causes. */
    static final ResourceType<Request> POLL_REQUEST = ResourceType.of("poll-request", Request.class);

    /** Present from a command until the end of the deploy that it causes. */
    static final ResourceType<Request> DEPLOY_REQUEST = ResourceType.of("deploy-request", Request.class);

    /** Present until the stack's operation has ended and the controller has deleted all of the stack's resources. */
    static final ResourceType<Request> REMOVE_REQUEST = ResourceType.of("remove-request", Request.class);

    static final ResourceType<Suspension> SUSPENSION = ResourceType.of("suspension", Suspension.class);
    static final ResourceType<Check> CHECK = ResourceType.of("check", Check.class);
    static final ResourceType<Attempt> ATTEMPT = ResourceType.of("attempt", Attempt.class);
    static final ResourceType<Release> RELEASE = ResourceType.of("release", Release.class);
    static final ResourceType<Deployed> DEPLOYED = ResourceType.of("deployed", Deployed.class);
    static final ResourceType<Drift> DRIFT = ResourceType.of("drift", Drift.class);
    static final ResourceType<Rollbacks> ROLLBACKS = ResourceType.of("rollbacks", Rollbacks.class);
    static final ResourceType<ImageRetries> IMAGE_RETRIES = ResourceType.of("image-retries", ImageRetries.class);
    static final ResourceType<Redeploy> REDEPLOY = ResourceType.of("redeploy", Redeploy.class);
    static final ResourceType<Log> LOG = ResourceType.of("log", Log.class);

    private SyncState() {}

    static void deleteAll(SwarmTransaction tx, String stack) {
        List.of(
                        Source.TYPE,
                        POLL_REQUEST,
                        DEPLOY_REQUEST,
                        REMOVE_REQUEST,
                        SUSPENSION,
                        CHECK,
                        ATTEMPT,
                        RELEASE,
                        DEPLOYED,
                        DRIFT,
                        ROLLBACKS,
                        IMAGE_RETRIES,
                        REDEPLOY,
                        LOG)
                .forEach(type -> tx.delete(type, stack));
    }

    /** @param id distinguishes the request from a request that is being processed */
    public record Request(String id) {
        static Request create() {
            return new Request(UUID.randomUUID().toString());
        }
    }

    /** Files that Skep would not deploy again by itself, and the user with fewer rights who has requested that. */
    public record Redeploy(String tree, StackUser user) {}

    public record Suspension(String reason, Instant since) {}

    /**
     * The last query of the repository.
     *
     * @param newest the commit that the last successful query has found
     */
    public record Check(Instant time, String newest, String error) {}

    /**
     * The last commit that the plug-in has tried to deploy.
     *
     * @param tree the ID of the deployed directory; empty if the commit could not be read
     */
    public record Attempt(String commit, String tree, State state, String error) {

        /** Nodes report only the text of an error. */
        private static final Pattern MISSING_IMAGE =
                Pattern.compile("no such image: (\\S*\\w)|image (\\S+) is not on this node and cannot be pulled");

        /** Returns the image for lack of which the attempt has failed. */
        Optional<String> missingImage() {
            return MISSING_IMAGE
                    .matcher(error)
                    .results()
                    .findFirst()
                    .map(found -> found.group(found.group(1) == null ? 2 : 1));
        }

        /** The progress of an attempt. An attempt is repeated if it ends in {@code BUILDING}, or lacked an image. */
        public enum State {
            BUILDING,
            DEPLOYING,
            DEPLOYED,
            FAILED,
            /** The release has failed, and Skep has rolled the stack back. */
            AUTO_ROLLED_BACK,
            /** A user has rolled the commit back. */
            ROLLED_BACK
        }

        Attempt with(State next, String failure) {
            return new Attempt(commit, tree, next, failure);
        }
    }

    /**
     * The stack revision that the services should match.
     *
     * @param services the revision of each service at the start of the release, by name
     * @param pending whether the result of the release is still unknown
     */
    public record Release(String commit, long revision, Map<String, Long> services, boolean pending) {
        Release ended() {
            return new Release(commit, revision, services, false);
        }
    }

    /** The images that have appeared after an attempt with this tree failed. Each image causes only one retry. */
    public record ImageRetries(String tree, List<String> images) {}

    /** The last commit whose release has succeeded, or that a rollback has restored. */
    public record Deployed(String commit) {}

    /** @param services the differences from the {@link Release}, by service name */
    public record Drift(Map<String, String> services) {}

    /** The manual rollbacks in the history that the plug-in has already seen. */
    public record Rollbacks(List<String> ids) {}

    /**
     * The end of the output of the last deploy.
     *
     * @param length the number of characters of the whole output
     */
    public record Log(String id, long length, String tail) {}
}
