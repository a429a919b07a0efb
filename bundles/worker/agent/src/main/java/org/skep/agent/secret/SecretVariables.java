package org.skep.agent.secret;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.file.TextLines;
import org.skep.protocol.worker.WorkerTask;

/**
 * The secrets that a task receives as environment variables. The values are kept with the task's files on the tmpfs, so
 * that they outlive a restart of the daemon and never reach the disk.
 */
public final class SecretVariables {

    /** Linux limits one variable, with its name, to 128 KiB. */
    private static final int MAX_BYTES = 127 * 1024;

    private SecretVariables() {}

    /** Returns the file of each variable by name; empty while the task has no files. */
    public static Map<String, Path> files(WorkerTask record) {
        Map<String, Path> files = new LinkedHashMap<>();
        if (!record.getFiles().isEmpty()) {
            SecretOrConfigReference.variables(record.getTask().getSpec().getContainer())
                    .forEach(reference -> files.put(reference.env(), file(Path.of(record.getFiles()), reference)));
        }
        return files;
    }

    /** Returns the variables as {@code NAME=value}. A reboot deletes the files; the task's container has then ended. */
    public static List<String> read(WorkerTask record) {
        List<String> variables = new ArrayList<>();
        for (Map.Entry<String, Path> file : files(record).entrySet()) {
            try {
                variables.add(file.getKey() + "=" + read(file.getValue()));
            } catch (NoSuchFileException e) {
                return List.of();
            } catch (IOException e) {
                throw SkepException.resource(
                        "TASK_FILES_FAILED",
                        "cannot read the variable " + file.getKey() + ": " + IoReasons.of(e),
                        "",
                        e);
            }
        }
        return variables;
    }

    /** Does not follow a link, because the process runtime gives the directory to the task's user. */
    private static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
        }
    }

    static Path file(Path directory, SecretOrConfigReference reference) {
        return directory.resolve("env." + reference.env());
    }

    /**
     * Converts a secret to the value of a variable. Drops a byte order mark and one final line break, which editors and
     * programs such as {@code echo} add.
     *
     * @throws SkepException if a variable cannot hold the secret; the runtime's own error could quote the value
     */
    static ByteString value(SecretOrConfigReference reference, ByteString content) {
        if (content.size() > MAX_BYTES) {
            throw invalid(reference, "is larger than 127 KiB");
        }
        String text = content.toStringUtf8();
        if (!content.isValidUtf8() || text.indexOf('\0') >= 0) {
            throw invalid(reference, "is not UTF-8 text");
        }
        return ByteString.copyFromUtf8(TextLines.stripByteOrderMark(text).replaceFirst("\\r?\\n\\z", ""));
    }

    private static SkepException invalid(SecretOrConfigReference reference, String reason) {
        return SkepException.user(
                "SECRET_VARIABLE_INVALID",
                "cannot set the variable " + reference.env() + ": " + reference + " " + reason,
                "mount the secret as a file");
    }
}
