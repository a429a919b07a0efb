package org.skep.rpc;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.ErrorKind;
import org.skep.api.SkepException;

/**
 * Converts between {@link SkepException} and gRPC statuses. A service throws the exception or passes it to
 * {@code onError}. The server sends a standard status, with Skep's error code and hint in the trailers.
 */
public final class RemoteErrors {

    private static final Metadata.Key<String> KIND = Metadata.Key.of("skep-kind", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> CODE = Metadata.Key.of("skep-code", Metadata.ASCII_STRING_MARSHALLER);
    // Binary, because hints may contain any character.
    private static final Metadata.Key<byte[]> HINT = Metadata.Key.of("skep-hint-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /**
     * Limits the message and the hint, because both are sent as headers, and headers are limited to 8 KiB. One encoded
     * character takes up to nine bytes.
     */
    private static final int MAX_TEXT_LENGTH = 400;

    /** Error codes that have a more specific status than their kind. */
    private static final Map<String, Status> STATUS_BY_CODE = Map.of(
            ErrorCodes.NOT_FOUND,
            Status.NOT_FOUND,
            ErrorCodes.NAME_CONFLICT,
            Status.ALREADY_EXISTS,
            "PERMISSION_DENIED",
            Status.PERMISSION_DENIED,
            ErrorCodes.NO_LEADER,
            Status.UNAVAILABLE,
            ErrorCodes.OUT_OF_SEQUENCE,
            Status.ABORTED);

    private RemoteErrors() {}

    public static Status status(SkepException error) {
        Status byKind = switch (error.kind()) {
            case USER -> Status.INVALID_ARGUMENT;
            case STATE -> Status.FAILED_PRECONDITION;
            case RESOURCE -> Status.RESOURCE_EXHAUSTED;
            case EXTERNAL -> Status.UNAVAILABLE;
            case INTERNAL -> Status.INTERNAL;
        };
        return STATUS_BY_CODE
                .getOrDefault(error.code(), byKind)
                .withDescription(truncate(error.getMessage()))
                .withCause(error);
    }

    /** Returns the trailers to send with {@link #status}. */
    public static Metadata trailers(SkepException error) {
        Metadata trailers = new Metadata();
        trailers.put(KIND, error.kind().name());
        trailers.put(CODE, error.code());
        trailers.put(HINT, truncate(error.hint()).getBytes(StandardCharsets.UTF_8));
        return trailers;
    }

    /** Returns Skep's error code from the trailers, or empty if there is none. */
    public static Optional<String> code(Metadata trailers) {
        return Optional.ofNullable(trailers.get(CODE));
    }

    /**
     * Converts a failed call to an error. A Skep error is restored unchanged. Any other failure becomes
     * {@code UNREACHABLE} if the manager could not be reached, and {@code CALL_FAILED} otherwise.
     */
    public static SkepException of(StatusRuntimeException failure) {
        if (failure.getStatus().getCause() instanceof SkepException local) {
            return local; // An in-process call.
        }
        Metadata trailers = failure.getTrailers() == null ? new Metadata() : failure.getTrailers();
        String description = failure.getStatus().getDescription() == null
                ? failure.getStatus().getCode().name()
                : failure.getStatus().getDescription();
        String code = trailers.get(CODE);
        if (code != null) {
            byte[] hint = trailers.get(HINT);
            return new SkepException(
                    kind(trailers.get(KIND)),
                    code,
                    description,
                    hint == null ? "" : new String(hint, StandardCharsets.UTF_8),
                    failure);
        }
        boolean unreachable = failure.getStatus().getCode() == Status.Code.UNAVAILABLE
                || failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
        return new SkepException(
                ErrorKind.EXTERNAL,
                unreachable ? ErrorCodes.UNREACHABLE : ErrorCodes.CALL_FAILED,
                oneLine(description),
                "",
                failure);
    }

    private static String truncate(String text) {
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
    }

    private static String oneLine(String text) {
        return text.lines().findFirst().orElse("").strip();
    }

    /** A manager of another version may send an unknown kind. */
    private static ErrorKind kind(String name) {
        for (ErrorKind kind : ErrorKind.values()) {
            if (kind.name().equals(name)) {
                return kind;
            }
        }
        return ErrorKind.EXTERNAL;
    }
}
