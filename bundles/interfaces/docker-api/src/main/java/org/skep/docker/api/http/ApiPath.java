package org.skep.docker.api.http;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;

/**
 * The parsed path of a request. The path is decoded as the engine decodes it and is forwarded in canonical form, so an
 * unusual encoding cannot bypass authorization.
 *
 * @param segments the decoded path segments, without the version
 */
public record ApiPath(ApiVersion version, List<String> segments) {

    public ApiPath {
        segments = List.copyOf(segments);
    }

    /**
     * @param path percent-encoded
     * @throws SkepException if the API version is unsupported, or if the engine could interpret the path differently
     */
    public static ApiPath of(String path) {
        List<String> segments = List.of(decode(path).substring(1).split("/", -1));
        Optional<ApiVersion> version = ApiVersion.parse(segments.get(0));
        if (segments.stream().anyMatch(ApiPath::isAmbiguous) || version.isPresent() && segments.size() == 1) {
            throw ErrorResponse.pageNotFound();
        }
        version.ifPresent(ApiPath::checkVersion);
        return version.isPresent()
                ? new ApiPath(version.get(), segments.subList(1, segments.size()))
                : new ApiPath(ApiVersion.NEWEST, segments);
    }

    private static String decode(String path) {
        try {
            String result =
                    path.indexOf('%') < 0 ? path : URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
            return result.startsWith("/") ? result : "/" + result;
        } catch (IllegalArgumentException e) {
            throw SkepException.user("INVALID_PATH", "a percent sign in the path is not followed by two digits", "");
        }
    }

    private static boolean isAmbiguous(String segment) {
        for (int i = 0; i < segment.length(); i++) {
            if (Character.isISOControl(segment.charAt(i)) || segment.charAt(i) == '\\') {
                return true;
            }
        }
        return segment.isEmpty() || segment.equals(".") || segment.equals("..");
    }

    private static void checkVersion(ApiVersion version) {
        if (version.compareTo(ApiVersion.OLDEST) < 0) {
            throw SkepException.user(
                    ErrorResponse.VERSION_TOO_OLD,
                    "client version " + version + " is too old. Minimum supported API version is " + ApiVersion.OLDEST
                            + ", please upgrade your client to a newer version",
                    "");
        }
        if (version.compareTo(ApiVersion.NEWEST) > 0) {
            throw SkepException.user(
                    "VERSION_TOO_NEW",
                    "client version " + version + " is too new. Maximum supported API version is " + ApiVersion.NEWEST,
                    "");
        }
    }

    /** Returns the path in canonical encoding, without the version. */
    public String path() {
        try {
            return new URI(null, null, "/" + String.join("/", segments), null).toASCIIString();
        } catch (URISyntaxException e) {
            throw ErrorResponse.pageNotFound();
        }
    }
}
