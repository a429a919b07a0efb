package org.skep.volumes.restic;

import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;

/** Reads the password of a backup target from the content of a secret or a file. */
public final class TargetPassword {
    private TargetPassword() {}

    /** Strips white space, as restic does with a password file. Line ends within the password are part of it. */
    public static String of(byte[] content, String source) {
        return exact(content)
                .orElseThrow(() -> SkepException.user(
                        "INVALID_ARGUMENT",
                        source + " does not contain a password",
                        "the password must be UTF-8 text"));
    }

    /** Returns the password of {@link #of}, and then its forms before an editor converted the file. */
    public static List<String> candidates(byte[] content) {
        Set<String> candidates = new LinkedHashSet<>(exact(content).stream().toList());
        try {
            List<String> lines = TextLines.of(content);
            Stream.of("\n", "\r\n")
                    .map(end -> String.join(end, lines).strip())
                    .filter(text -> !text.isEmpty())
                    .forEach(candidates::add);
        } catch (TextException e) {
            return List.of(of(content, "the input"));
        }
        if (candidates.isEmpty()) {
            throw SkepException.user("NO_INPUT", "the password is empty", "use the password of the backup target");
        }
        return List.copyOf(candidates);
    }

    private static Optional<String> exact(byte[] content) {
        return Optional.of(ByteString.copyFrom(content))
                .filter(ByteString::isValidUtf8)
                .map(data -> data.toStringUtf8().strip())
                .filter(text -> !text.isEmpty() && text.indexOf('\0') < 0);
    }
}
