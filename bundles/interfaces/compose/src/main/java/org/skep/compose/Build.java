package org.skep.compose;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The {@code build} section of a service. Strings are empty if the key is not set.
 *
 * @param context the absolute path of a directory, or the URL of a repository
 * @param dockerfile the path of the Dockerfile, relative to the context
 * @param inline the text of an inline Dockerfile
 * @param args the build arguments; an argument without a value in the file has the value from the user's environment
 * @param contexts the additional contexts by name: the path of a directory, a URL, or {@code service:NAME}
 * @param secrets the build secrets by ID
 */
public record Build(
        String context,
        String dockerfile,
        String inline,
        String target,
        Map<String, String> args,
        Map<String, String> labels,
        List<String> cacheFrom,
        List<String> tags,
        List<String> extraHosts,
        String network,
        long shmSize,
        boolean noCache,
        boolean pull,
        Map<String, String> contexts,
        Map<String, Secret> secrets) {

    /** The prefix of an additional context that is the image of another service. */
    public static final String SERVICE_CONTEXT = "service:";

    private static final Pattern REMOTE_CONTEXT = Pattern.compile("(https?|git|ssh)://.*|git@.*|github\\.com/.*");

    /**
     * A top-level secret that a build uses.
     *
     * @param file the path of the secret's file, or an empty string
     * @param content empty if the secret is external, or its file or variable is missing
     */
    public record Secret(String name, String file, Optional<ByteString> content) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** Whether an additional context is a directory. */
    public static boolean isDirectory(String context) {
        return !isRemote(context) && !context.matches("[a-z-]+://.*") && !context.startsWith(SERVICE_CONTEXT);
    }

    /** Returns the settings that determine the image. Services with equal definitions share one build. */
    public Build withoutTags() {
        return new Build(
                context,
                dockerfile.isEmpty() ? "Dockerfile" : dockerfile,
                inline,
                target,
                args,
                labels,
                cacheFrom,
                List.of(),
                extraHosts,
                network,
                shmSize,
                noCache,
                pull,
                contexts,
                secrets);
    }

    /** Whether the context is a URL instead of a directory. */
    public boolean remote() {
        return isRemote(context);
    }

    /** Returns whether a build context is a URL rather than a directory. */
    public static boolean isRemote(String context) {
        return REMOTE_CONTEXT.matcher(context).matches();
    }
}
