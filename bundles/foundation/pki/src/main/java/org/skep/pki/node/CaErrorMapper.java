package org.skep.pki.node;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.rpc.RemoteErrors;

/** Maps failed calls to a manager's CA to one-line errors. */
final class CaErrorMapper {

    private static final String CLOCK_HINT = "compare the clocks of the two hosts";

    /** Codes that do not identify the problem. For these, the cause of the exception gives a better message. */
    private static final Set<String> GENERIC_CODES = Set.of(ErrorCodes.UNREACHABLE, ErrorCodes.CALL_FAILED);

    private final String managerAddress;

    CaErrorMapper(String managerAddress) {
        this.managerAddress = managerAddress;
    }

    SkepException map(StatusRuntimeException e) {
        SkepException remoteError = RemoteErrors.of(e);
        if (!GENERIC_CODES.contains(remoteError.code())) {
            return remoteError;
        }
        Optional<CertificateException> certificateError = cause(e, CertificateException.class);
        if (certificateError.isPresent()) {
            return map(certificateError.get());
        }
        Optional<SSLException> sslError = cause(e, SSLException.class);
        if (sslError.isPresent()) {
            return tlsError(String.valueOf(sslError.get().getMessage()), "", e);
        }
        if (cause(e, UnknownHostException.class).isPresent()) {
            return SkepException.external(
                    ErrorCodes.UNREACHABLE,
                    "the manager at " + managerAddress + " cannot be reached: unknown host name",
                    "check the host name, or use the manager's IP address",
                    e);
        }
        return SkepException.external(
                ErrorCodes.UNREACHABLE, "the manager at " + managerAddress + " does not respond: " + reason(e), "", e);
    }

    /** Maps a problem with the manager's certificate. */
    SkepException map(CertificateException e) {
        boolean validityError =
                e instanceof CertificateExpiredException || e instanceof CertificateNotYetValidException;
        return tlsError(String.valueOf(e.getMessage()), validityError ? CLOCK_HINT : "", e);
    }

    private SkepException tlsError(String reason, String hint, Throwable cause) {
        return SkepException.external(
                ErrorCodes.UNREACHABLE,
                "cannot establish a TLS connection to the manager at " + managerAddress + ": " + reason,
                hint,
                cause);
    }

    private static String reason(StatusRuntimeException e) {
        Throwable cause = e.getStatus().getCause();
        while (cause != null && cause.getCause() != null && cause.getCause() != cause) {
            cause = cause.getCause();
        }
        if (cause instanceof IOException && cause.getMessage() != null) {
            return firstLine(cause.getMessage());
        }
        String description = e.getStatus().getDescription();
        return description == null ? e.getStatus().getCode().name().toLowerCase(Locale.ROOT) : firstLine(description);
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }

    private static <T extends Throwable> Optional<T> cause(Throwable e, Class<T> type) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return Optional.of(type.cast(cause));
            }
        }
        return Optional.empty();
    }
}
