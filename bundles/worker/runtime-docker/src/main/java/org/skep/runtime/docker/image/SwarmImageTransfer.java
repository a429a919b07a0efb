package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.runtime.SwarmRegistry;
import org.skep.api.util.KeyedLock;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves images between the engine and the node's {@link SwarmRegistry}. The registry's port changes with each start of
 * the daemon, so the engine has a name with that port only during a transfer. See {@link #localName}.
 */
public final class SwarmImageTransfer {

    private static final Logger LOG = LoggerFactory.getLogger(SwarmImageTransfer.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The last status of a push, with the classic image store and with the containerd image store. */
    private static final Pattern PUSHED = Pattern.compile(".*: digest: (sha256:[0-9a-f]{64}) size: \\d+");

    private static final Pattern DIGEST_TAG = Pattern.compile("sha256-[0-9a-f]{64}");

    /** With the containerd image store, Engine 29.7 and later give up after about 150 seconds without a response. */
    private static final String RESPONSE_TIMEOUT = "timeout awaiting response headers";

    private static final String PUSH_TIMED_OUT = "PUSH_TIMED_OUT";
    private static final int MAX_PUSH_ATTEMPTS = 50;

    private final EngineGateway engine;
    private final RegistryTrust trust;
    private final Supplier<Optional<SwarmRegistry>> registry;

    /** Transfers of the same image must not overlap, because each transfer removes the temporary name. */
    private final KeyedLock locks = new KeyedLock();

    /** Makes the engine pull an image. */
    @FunctionalInterface
    interface EnginePull {
        void run(String source, String registryAuth) throws InterruptedException;
    }

    /** @param registry supplies empty while the node's registry is not running */
    public SwarmImageTransfer(EngineGateway engine, Supplier<Optional<SwarmRegistry>> registry) {
        this.engine = engine;
        this.trust = new RegistryTrust(engine, RegistryTrust.CERTS_DIRECTORY);
        this.registry = registry;
    }

    /**
     * Returns the engine's name for a task's image. Only a pull can give an image a digest reference, so the digest of
     * a stored image becomes the tag {@code sha256-HEX}.
     */
    public static String localName(String image) {
        return SwarmImageName.of(image)
                .map(name -> localRepository(name) + ":" + localTag(name))
                .orElse(image);
    }

    private static String localRepository(SwarmImageName image) {
        return SwarmImageName.HOST + "/" + image.repository();
    }

    private static String localTag(SwarmImageName image) {
        return image.reference().replace(':', '-');
    }

    /** A tag that equals the {@link #localName} of a digest would replace the image of the tasks with that digest. */
    static void rejectReservedTag(String operation, SwarmImageName image) {
        if (image.digest().isEmpty() && DIGEST_TAG.matcher(image.tag()).matches()) {
            throw SkepException.user(
                    "IMAGE_INVALID",
                    "cannot " + operation + " " + image + ": tags of the form sha256-HEX are reserved",
                    "use another tag");
        }
    }

    private SwarmRegistry registry() {
        return registry.get()
                .orElseThrow(() -> SkepException.state(
                        RuntimeDriver.UNAVAILABLE,
                        "this node's registry for " + SwarmImageName.HOST + " is not running",
                        "the registry runs while the node is in a swarm"));
    }

    public ResolvedImage resolve(String image) throws InterruptedException {
        return registry().resolve(SwarmImageName.parse(image));
    }

    /** @return the local name that has the image's digest */
    String pull(String image, EnginePull enginePull) throws InterruptedException {
        SwarmImageName requested = SwarmImageName.parse(image);
        rejectReservedTag("pull", requested);
        SwarmRegistry current = registry();
        SwarmImageName pinned;
        try {
            pinned = SwarmImageName.parse(current.resolve(requested).reference());
        } catch (SkepException e) {
            throw e.code().equals(ErrorCodes.NOT_FOUND)
                    ? SkepException.external(RuntimeDriver.IMAGE_NOT_FOUND, "no such image: " + image, e.hint(), e)
                    : EngineErrors.pullFailure(image, e.getMessage(), e);
        }
        String localName = localName(pinned.toString());
        try (KeyedLock.Handle lock = locks.lock(pinned.digest())) {
            if (findId(localName).isEmpty()) {
                download(current, pinned, enginePull);
            }
        }
        if (requested.digest().isEmpty()) {
            tag(localName, localRepository(requested), requested.tag());
        }
        return localName;
    }

    private void download(SwarmRegistry source, SwarmImageName image, EnginePull enginePull)
            throws InterruptedException {
        try (SwarmRegistry.Login login = trust.login(source)) {
            String temporaryName = login.credentials().server() + "/" + image.repository() + "@" + image.digest();
            try {
                enginePull.run(temporaryName, authHeader(login.credentials()));
            } catch (SkepException e) {
                if (e.code().equals(RuntimeDriver.UNAVAILABLE)
                        || !engine.address().isLocal()) {
                    throw new SkepException(e.kind(), e.code(), e.getMessage(), hintOr(e.hint()), e);
                }
                throw login.failure()
                        .map(cause -> EngineErrors.pullFailure(image.toString(), cause.line(), cause))
                        .orElse(e);
            }
            tag(temporaryName, localRepository(image), localTag(image));
            untag(temporaryName);
        }
    }

    private String hintOr(String hint) {
        return hint.isEmpty() && !engine.address().isLocal()
                ? "an engine on another host than skepd cannot reach the images of " + SwarmImageName.HOST
                : hint;
    }

    /** See {@link ImagePusher#push}. */
    ResolvedImage push(SwarmImageName image, Consumer<String> output) throws InterruptedException {
        SwarmRegistry target = registry();
        String id = findId(image.toString())
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.NOT_FOUND,
                        "no such image on this node: " + image,
                        "name the image with \"docker tag\" first"));
        SwarmImageName pinned;
        try (KeyedLock.Handle lock = locks.lock(image.toString());
                SwarmRegistry.Login login = trust.login(target)) {
            String repository = login.credentials().server() + "/" + image.repository();
            tag(id, repository, image.tag());
            try {
                pinned = image.withDigest(uploadWithRetries(repository, image, login, output));
            } finally {
                untag(repository + ":" + image.tag());
            }
        }
        // Tasks on this node then need no pull.
        tag(id, localRepository(pinned), localTag(pinned));
        return target.resolve(pinned);
    }

    /**
     * The registry responds to a manifest when a majority of the managers have the layers, which can take longer than
     * the engine waits. The copy continues meanwhile, and a repeated push waits for the same copy.
     */
    private String uploadWithRetries(
            String repository, SwarmImageName image, SwarmRegistry.Login login, Consumer<String> output)
            throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return upload(repository, image, login, output);
            } catch (SkepException e) {
                if (attempt == MAX_PUSH_ATTEMPTS || !e.code().equals(PUSH_TIMED_OUT)) {
                    throw e;
                }
                output.accept("Waiting for the other managers to copy the image");
            }
        }
    }

    /** @return the digest of the stored manifest */
    private String upload(String repository, SwarmImageName image, SwarmRegistry.Login login, Consumer<String> output)
            throws InterruptedException {
        String path = "/images/" + repository + "/push?tag=" + image.tag();
        Map<String, String> headers = Map.of("X-Registry-Auth", authHeader(login.credentials()));
        Set<String> reported = new HashSet<>();
        String digest = "";
        try (Response response = engine.raw().open("POST", path, headers, "")) {
            BufferedReader lines =
                    new BufferedReader(new InputStreamReader(response.getBody(), StandardCharsets.UTF_8));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode message = JSON.readTree(line);
                if (message.has("errorDetail")) {
                    throw pushFailure(
                            image, login, message.at("/errorDetail/message").asText());
                }
                String status = message.path("status").asText();
                Matcher pushed = PUSHED.matcher(status);
                String progress = message.path("id").asText() + ": " + status;
                if (pushed.matches()) {
                    digest = pushed.group(1);
                    output.accept(status);
                } else if (message.has("id") && reported.add(progress)) {
                    output.accept(progress);
                }
            }
        } catch (DockerException e) {
            throw pushFailure(image, login, EngineErrors.toLine(e));
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw engine.unavailable(EngineErrors.toLine(e), e);
        }
        if (digest.isEmpty()) {
            throw pushFailure(image, login, "the engine reported no digest");
        }
        return digest;
    }

    private SkepException pushFailure(SwarmImageName image, SwarmRegistry.Login login, String reason) {
        String code = reason.contains(RESPONSE_TIMEOUT) ? PUSH_TIMED_OUT : "PUSH_FAILED";
        return login.failure()
                .orElseGet(() -> SkepException.external(
                        code, "cannot push " + image + ": " + EngineErrors.toLine(reason), hintOr(""), null));
    }

    private Optional<String> findId(String name) throws InterruptedException {
        try {
            return Optional.of(
                    engine.call(client -> client.inspectImageCmd(name).exec()).getId());
        } catch (NotFoundException e) {
            return Optional.empty();
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("IMAGE_UNREADABLE", e);
        }
    }

    void tag(String source, String repository, String tag) throws InterruptedException {
        try {
            engine.call(client -> client.tagImageCmd(source, repository, tag).exec());
        } catch (DockerException e) {
            throw EngineErrors.taskFailure("IMAGE_TAG_FAILED", e);
        }
    }

    /** Removes only the name, because the image has another tag. */
    private void untag(String name) {
        try {
            engine.callUninterruptibly(
                    client -> client.removeImageCmd(name).withNoPrune(true).exec());
        } catch (DockerException | SkepException e) {
            LOG.debug("Cannot remove the temporary image name {}", name, e);
        }
    }

    private static String authHeader(RegistryCredentials credentials) {
        String json = JSON.createObjectNode()
                .put("username", credentials.user())
                .put("password", credentials.password())
                .put("serveraddress", credentials.server())
                .toString();
        return Base64.getUrlEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }
}
