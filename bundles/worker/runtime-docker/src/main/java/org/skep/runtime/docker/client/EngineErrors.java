package org.skep.runtime.docker.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.InternalServerErrorException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.UnauthorizedException;
import java.nio.file.Files;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.TaskFile;

/** Converts engine errors to one-line messages for users. */
public final class EngineErrors {

    private static final int MAX_LENGTH = 500;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern STATUS_PREFIX = Pattern.compile("^Status \\d+: ");

    /** Prefixes that the engine adds before the actual cause. */
    private static final Pattern NOISE_PREFIXES = Pattern.compile("^(?:.*unable to start container process: "
            + "(?:error during container init: )?"
            + "|.*OCI runtime create failed: (?:[a-z_]+\\.go:\\d+: )*"
            + "|(?:Get|Head) \"[^\"]*\": "
            + "|driver failed programming external connectivity on endpoint \\S+ \\([0-9a-f]+\\): )");

    private static final Pattern PORT_TAKEN =
            Pattern.compile("(?:Bind for|listen \\w+|host port(?: for)?) \\S*?:(\\d+)\\S*"
                    + "(?: failed: port is already allocated|(?: bind:)? address already in use)");

    private EngineErrors() {}

    /** Returns the exception that docker-java throws for the status. */
    static DockerException toException(int status, String body) {
        return switch (status) {
            case 400 -> new BadRequestException(body);
            case 401 -> new UnauthorizedException(body);
            case 404 -> new NotFoundException(body);
            case 409 -> new ConflictException(body);
            case 500 -> new InternalServerErrorException(body);
            default -> new DockerException(body, status);
        };
    }

    /** Converts an engine error to a task failure with the given error code. */
    public static SkepException taskFailure(String code, Throwable cause) {
        return SkepException.external(code, toLine(cause), "", cause);
    }

    /** Converts an error from creating a container. */
    public static SkepException createFailure(ContainerConfig container, Throwable cause) {
        String message = toLine(cause);
        if (message.contains("invalid reference format")) {
            return invalidReference(container.image(), cause);
        }
        // If the engine cannot see the secret and config files, report an error. Copying the files into the container
        // is no alternative, because that would store them on the engine's disk.
        return container.files().stream()
                .map(TaskFile::source)
                .filter(source -> message.contains("source path does not exist") && message.contains(source.toString()))
                .filter(Files::exists)
                .findFirst()
                .map(source -> SkepException.external(
                        "HOST_FILES_UNSEEN",
                        "cannot mount secrets and configs: the Docker Engine of this node cannot see "
                                + source.getParent().getParent() + ", where skepd stores them",
                        "run skepd and the engine on the same host, with the same view of that directory",
                        cause))
                .orElseGet(() -> taskFailure("CONTAINER_REFUSED", cause));
    }

    public static boolean isMissingImage(NotFoundException missing) {
        return toLine(missing).toLowerCase(Locale.ROOT).startsWith("no such image");
    }

    /** Converts an error from pulling an image. */
    public static SkepException pullFailure(String image, String reason, Throwable cause) {
        if (cause instanceof BadRequestException) {
            return invalidReference(image, cause);
        }
        if (cause instanceof NotFoundException
                || reason.contains("manifest unknown")
                || reason.contains("access denied")) {
            return SkepException.external(
                    RuntimeDriver.IMAGE_NOT_FOUND, "no such image: " + image + ": " + reason, "", cause);
        }
        return SkepException.external(
                RuntimeDriver.IMAGE_UNAVAILABLE,
                "image " + image + " is not on this node and cannot be pulled: " + reason,
                "",
                cause);
    }

    private static SkepException invalidReference(String image, Throwable cause) {
        return SkepException.external(
                "IMAGE_INVALID", "\"" + image + "\" is not a valid image reference: " + toLine(cause), "", cause);
    }

    /** Returns the message on one line, without the status prefix and the JSON wrapper. */
    public static String toLine(Throwable failure) {
        String message = failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        if (failure instanceof DockerException) {
            message = extractJsonMessage(
                    STATUS_PREFIX.matcher(message).replaceFirst("").strip());
        }
        return toLine(message);
    }

    public static String toLine(String text) {
        String result = text.strip().replaceAll("\\s+", " ").replaceAll("\\p{Cntrl}", "");
        result = NOISE_PREFIXES.matcher(result).replaceFirst("");
        Matcher taken = PORT_TAKEN.matcher(result);
        if (taken.find()) {
            result = "port " + taken.group(1) + " is already in use on this node";
        }
        // containerd appends this suffix to errors that it cannot classify.
        if (result.endsWith(": unknown")) {
            result = result.substring(0, result.length() - ": unknown".length());
        }
        return result.length() <= MAX_LENGTH ? result : result.substring(0, MAX_LENGTH) + "...";
    }

    private static String extractJsonMessage(String body) {
        if (!body.startsWith("{")) {
            return body;
        }
        try {
            JsonNode message = JSON.readTree(body).path("message");
            return message.isTextual() ? message.textValue() : body;
        } catch (JsonProcessingException e) {
            return body;
        }
    }
}
