package org.skep.api.util;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The bytes of this JVM's environment. Java's strings lose the bytes that are invalid in the locale's encoding. */
final class InheritedVariables {

    private static final Map<String, Object> BYTES = read();

    private InheritedVariables() {}

    /** Returns the bytes of an inherited {@code NAME=VALUE}, or the text of any other variable. */
    static Object original(String variable) {
        return BYTES.getOrDefault(variable, variable);
    }

    private static Map<String, Object> read() {
        Charset encoding = Charset.forName(System.getProperty("native.encoding"));
        try {
            return Stream.of(Files.readString(Path.of("/proc/self/environ"), ISO_8859_1)
                            .split("\0"))
                    .map(variable -> variable.getBytes(ISO_8859_1))
                    .collect(Collectors.toUnmodifiableMap(
                            bytes -> new String(bytes, encoding), bytes -> bytes, (first, _) -> first));
        } catch (IOException _) {
            // A JVM with file capabilities may not read the file.
            return Map.of();
        }
    }
}
