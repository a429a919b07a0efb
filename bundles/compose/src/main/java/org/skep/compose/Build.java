package org.skep.compose;

import java.util.List;
import java.util.Map;
import org.skep.compose.mapping.BuildKeys;

/**
 * The {@code build} section of a service. Strings are empty if the key is not set.
 *
 * @param context the absolute path of a directory, or the URL of a repository
 * @param dockerfile the path of the Dockerfile, relative to the context
 * @param inline the text of an inline Dockerfile
 * @param args the build arguments; an argument without a value in the file has the value from the user's environment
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
        boolean pull) {

    /** Whether the context is a URL instead of a directory. */
    public boolean remote() {
        return BuildKeys.isRemote(context);
    }
}
