package org.skep.volumes.restic;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the output of one restic command, with bounded memory. Thread-safe. */
final class ResticOutput {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int MAX_MESSAGES = 100;
    private static final int MAX_REASON_LENGTH = 400;
    private static final String FILE_ERROR = "error: ";
    private static final Pattern VANISHED =
            Pattern.compile("(no such file or directory|changed type, refusing to archive)$");
    /** A progress line of a backup, or the path of a file that is being read. */
    private static final Pattern PROGRESS = Pattern.compile("^(\\[\\d+:|/)");

    private static final Pattern SAVED = Pattern.compile("^snapshot ([0-9a-f]+) saved$");
    private static final Pattern PROCESSED = Pattern.compile("^processed \\d+ files, ([0-9.]+) ([KMGT]?)i?B in ");
    private static final Pattern LOCKED = Pattern.compile("(locked (?:exclusively )?by PID \\d+ on \\S+)");

    private static final Pattern EXPIRED = Pattern.compile("^\\{([0-9a-f ]+)}$");
    private static final Pattern NOT_REMOVED = Pattern.compile("^(Remove\\(|unable to remove).*");
    /** The messages of the local, SFTP, REST and S3 back ends. S3 also reports that a wrong key "does not exist". */
    private static final Pattern NO_REPOSITORY = Pattern.compile(
            "unable to open config file.*(config: no such file or directory|(file|<config/>|[Ss]pecified (key|bucket)) does not exist)");

    private static final Pattern URL_CREDENTIALS = Pattern.compile("://[^/@\\s]+@");

    private final List<String> messages = new ArrayList<>();
    private List<Map<String, String>> result = List.of();
    private String fileError = "";
    private boolean filesVanished;

    synchronized void add(String line) {
        Optional<List<Map<String, String>>> objects = parse(line);
        if (objects.isEmpty()) {
            addText(line.strip());
            return;
        }
        Map<String, String> first = objects.get().stream().findFirst().orElse(Map.of());
        switch (first.getOrDefault("message_type", "summary")) {
            case "summary" -> result = objects.get();

            case "exit_error" -> messages.add(first.getOrDefault("message", ""));
            default -> {
                // Progress is not reported.
            }
        }
    }

    private void addText(String line) {
        if (PROGRESS.matcher(line).find()) {
            return;
        }
        if (line.startsWith(FILE_ERROR) && VANISHED.matcher(line).find()) {
            filesVanished = true;
        } else if (line.startsWith(FILE_ERROR) && fileError.isEmpty()) {
            fileError = line.substring(FILE_ERROR.length());
        }
        if (messages.size() == MAX_MESSAGES) {
            messages.remove(0);
        }
        messages.add(line);
    }

    private Optional<Matcher> findLast(Pattern pattern) {
        return messages.stream().map(pattern::matcher).filter(Matcher::find).reduce((earlier, later) -> later);
    }

    synchronized Optional<String> savedSnapshot() {
        return findLast(SAVED).map(saved -> saved.group(1));
    }

    /** Returns the size of a backup's files, which restic rounds to three decimals of its unit. */
    synchronized long processedBytes() {
        return findLast(PROCESSED)
                .map(size -> Math.round(Double.parseDouble(size.group(1))
                        * Math.pow(1024, List.of("", "K", "M", "G", "T").indexOf(size.group(2)))))
                .orElse(0L);
    }

    /** Returns the short IDs that a dry run of {@code forget} would remove. */
    synchronized List<String> expiredSnapshots() {
        return findLast(EXPIRED).map(ids -> List.of(ids.group(1).split(" "))).orElse(List.of());
    }

    synchronized boolean lacksRepository() {
        return findLast(NO_REPOSITORY).isPresent();
    }

    /** Omits the repeated attempts and the stack trace that follow a refused deletion. */
    synchronized String removalError() {
        return messages.stream()
                .filter(NOT_REMOVED.asPredicate())
                .findFirst()
                .map(ResticOutput::oneLine)
                .orElseGet(this::reason);
    }

    synchronized String lockHolder() {
        return findLast(LOCKED).map(lock -> oneLine(lock.group(1))).orElse("locked");
    }

    /** Returns the fields of each object of the command's JSON result. */
    synchronized List<Map<String, String>> result() {
        return result;
    }

    synchronized Optional<String> field(String name) {
        return result.stream().findFirst().map(object -> object.get(name));
    }

    /** Returns whether all errors concern files that were deleted during the backup. */
    synchronized boolean onlyFilesVanished() {
        return filesVanished && fileError.isEmpty();
    }

    synchronized String fileError() {
        return fileError.isEmpty() ? reason() : oneLine(fileError);
    }

    synchronized boolean contains(String text) {
        return messages.stream().anyMatch(message -> message.contains(text));
    }

    /** Returns the end of restic's messages, as one line. */
    synchronized String reason() {
        List<String> relevant = new ArrayList<>();
        for (String message : messages) {
            if (message.startsWith("Is there a repository")) {
                break;
            }
            if (!message.isEmpty()) {
                relevant.add(message.replaceFirst("^Fatal: ", ""));
            }
        }
        return oneLine(String.join("; ", relevant));
    }

    private static String oneLine(String text) {
        String line = URL_CREDENTIALS.matcher(text).replaceAll("://").replaceAll("\\p{Cntrl}+", " ");
        return line.length() > MAX_REASON_LENGTH ? "..." + line.substring(line.length() - MAX_REASON_LENGTH) : line;
    }

    /** Parses a JSON object or an array of objects. Returns empty for other text. */
    private static Optional<List<Map<String, String>>> parse(String line) {
        if (!line.startsWith("{") && !line.startsWith("[")) {
            return Optional.empty();
        }
        List<Map<String, String>> objects = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(line)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.START_OBJECT) {
                    objects.add(fields(parser));
                }
            }
            return Optional.of(objects);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Joins the values of an array with commas, and leaves out nested objects. */
    private static Map<String, String> fields(JsonParser parser) throws IOException {
        Map<String, String> fields = new HashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken().isScalarValue()) {
                fields.put(name, parser.getText());
            } else if (parser.currentToken() == JsonToken.START_ARRAY) {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    fields.merge(name, parser.getText(), (joined, next) -> joined + "," + next);
                    parser.skipChildren();
                }
            } else {
                parser.skipChildren();
            }
        }
        return fields;
    }
}
