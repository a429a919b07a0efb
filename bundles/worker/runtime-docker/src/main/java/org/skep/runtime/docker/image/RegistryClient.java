package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.UnauthorizedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;

/** Queries registries through the engine. */
public record RegistryClient(EngineGateway engine) {

    /** Resolves a reference to its current digest. */
    public ResolvedImage resolve(String image, String registryAuth) throws InterruptedException {
        String reference = withDefaultTag(validate(image));
        Map<String, String> headers = HostDockerConfig.authHeaders(reference, registryAuth);
        try {
            JsonNode found = engine.call(client -> engine.raw().get("/distribution/" + reference + "/json", headers));
            String digest = found.at("/Descriptor/digest").asText();
            return new ResolvedImage(
                    reference.contains("@") ? reference : reference + "@" + digest, platforms(found.path("Platforms")));
        } catch (DockerException e) {
            throw SkepException.external("IMAGE_UNRESOLVED", EngineErrors.toLine(e), "", e);
        }
    }

    /**
     * Rejects characters that are invalid in an image reference, because the reference becomes part of a request path.
     */
    static String validate(String image) {
        if (!image.matches("[A-Za-z0-9_./:@\\[\\]-]+") || ("/" + image + "/").contains("/../")) {
            throw SkepException.user("IMAGE_INVALID", "invalid image reference", "NAME[:TAG][@DIGEST]");
        }
        return image;
    }

    static String withDefaultTag(String image) {
        boolean hasTagOrDigest = image.contains("@") || image.indexOf(':', image.lastIndexOf('/') + 1) >= 0;
        return hasTagOrDigest ? image : image + ":latest";
    }

    private static List<ResolvedImage.Platform> platforms(JsonNode platforms) {
        List<ResolvedImage.Platform> all = new ArrayList<>();
        for (JsonNode platform : platforms) {
            String os = platform.path("os").asText();
            // Skips attestation manifests, whose platform is unknown.
            if (!os.isEmpty() && !os.equals("unknown")) {
                all.add(new ResolvedImage.Platform(
                        os, platform.path("architecture").asText()));
            }
        }
        return all;
    }

    /** Logs in, and returns the credentials to store. */
    public RegistryCredentials verify(RegistryCredentials credentials) throws InterruptedException {
        JsonNode request = JsonNodeFactory.instance
                .objectNode()
                .put("username", credentials.user())
                .put("password", credentials.password())
                .put("identitytoken", credentials.identityToken())
                .put("serveraddress", credentials.server());
        try {
            String token = engine.call(client -> engine.raw().post("/auth", request))
                    .path("IdentityToken")
                    .asText();
            return token.isEmpty()
                    ? credentials
                    : new RegistryCredentials(credentials.server(), credentials.user(), "", token);
        } catch (UnauthorizedException e) {
            throw SkepException.user(
                    ErrorCodes.LOGIN_REFUSED, "the registry refuses the login: " + EngineErrors.toLine(e), "");
        } catch (DockerException e) {
            // Engines report a failed basic authentication as a generic error.
            if (EngineErrors.toLine(e).contains("status: 401")) {
                throw SkepException.user(
                        ErrorCodes.LOGIN_REFUSED, "the registry refuses the login: wrong user name or password", "");
            }
            throw SkepException.external("LOGIN_FAILED", "the login failed: " + EngineErrors.toLine(e), "", e);
        }
    }
}
