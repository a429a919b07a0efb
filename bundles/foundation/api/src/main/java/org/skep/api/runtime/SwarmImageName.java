package org.skep.api.runtime;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;

/**
 * The name of an image that the swarm stores: {@code skep.internal/REPOSITORY[:TAG][@DIGEST]}.
 *
 * @param tag empty if the name has only a digest
 * @param digest {@code sha256:HEX}, or empty
 */
public record SwarmImageName(String repository, String tag, String digest) {

    /** The registry host in these names. The host is not in DNS: each node substitutes its {@link SwarmRegistry}. */
    public static final String HOST = "skep.internal";

    private static final int MAX_REPOSITORY_LENGTH = 120;
    private static final String COMPONENT = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
    private static final Pattern REPOSITORY = Pattern.compile(COMPONENT + "(?:/" + COMPONENT + ")*");
    private static final Pattern TAG = Pattern.compile("\\w[\\w.-]{0,127}");
    private static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");
    private static final Pattern PARTS = Pattern.compile("([^:@]*)(?::([^@]+))?(?:@(.+))?");

    /** Whether an image reference has the swarm's registry host. The rest of the reference may be invalid. */
    public static boolean hasHost(String image) {
        return image.startsWith(HOST + "/");
    }

    /** Returns empty unless the reference is valid and has the swarm's registry host. */
    public static Optional<SwarmImageName> of(String image) {
        return hasHost(image) ? tryParse(image) : Optional.empty();
    }

    /**
     * Parses a name, with or without the host. The default tag is {@code latest}.
     *
     * @throws SkepException {@code IMAGE_INVALID}
     */
    public static SwarmImageName parse(String name) {
        return tryParse(name)
                .orElseThrow(() -> SkepException.user(
                        "IMAGE_INVALID",
                        "\"" + name.replaceAll("\\p{Cntrl}", "?") + "\" is not a valid name for a stored image",
                        "use " + HOST + "/NAME[:TAG][@DIGEST], with a lower-case name of at most "
                                + MAX_REPOSITORY_LENGTH + " characters"));
    }

    private static Optional<SwarmImageName> tryParse(String name) {
        Matcher parts = PARTS.matcher(hasHost(name) ? name.substring(HOST.length() + 1) : name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String digest = Objects.requireNonNullElse(parts.group(3), "");
        String tag = Objects.requireNonNullElse(parts.group(2), digest.isEmpty() ? "latest" : "");
        boolean valid =
                isRepository(parts.group(1)) && (tag.isEmpty() || isTag(tag)) && (digest.isEmpty() || isDigest(digest));
        return valid ? Optional.of(new SwarmImageName(parts.group(1), tag, digest)) : Optional.empty();
    }

    public static boolean isRepository(String text) {
        return text.length() <= MAX_REPOSITORY_LENGTH
                && REPOSITORY.matcher(text).matches();
    }

    public static boolean isTag(String text) {
        return TAG.matcher(text).matches();
    }

    public static boolean isDigest(String text) {
        return DIGEST.matcher(text).matches();
    }

    /** Returns the digest, or the tag if the name has no digest. */
    public String reference() {
        return digest.isEmpty() ? tag : digest;
    }

    public SwarmImageName withDigest(String newDigest) {
        return new SwarmImageName(repository, tag, newDigest);
    }

    @Override
    public String toString() {
        return HOST + "/" + repository + (tag.isEmpty() ? "" : ":" + tag) + (digest.isEmpty() ? "" : "@" + digest);
    }
}
