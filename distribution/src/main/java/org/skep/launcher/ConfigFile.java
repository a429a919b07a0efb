package org.skep.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.file.IoReasons;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;

/** Parses {@code key = value} lines. A {@code #} at the start of a line or after white space starts a comment. */
final class ConfigFile {

    private static final Pattern NAME_AND_VALUE = Pattern.compile("\\s*+([^\"'#=][^=]*)=(.*)");
    private static final Pattern QUOTED = Pattern.compile("\\s*([\"'])((?:(?!\\1).)*)\\1\\s*(?:#.*)?");
    private static final Pattern TRAILING_COMMENT = Pattern.compile("\\s#.*");
    private static final Pattern UNSUPPORTED_COMMENT = Pattern.compile("\\S#\\s|\\s(;|//)");

    private ConfigFile() {}

    /** Returns the file's settings, or none if the file does not exist. */
    static List<DaemonSetting> read(Path file) {
        if (Files.notExists(file)) {
            return List.of();
        }
        try {
            return parse(file.toString(), TextLines.of(Files.readAllBytes(file)));
        } catch (TextException e) {
            throw StartException.usage(file + ":" + e.line() + ": " + e.getMessage());
        } catch (IOException e) {
            throw StartException.failed("cannot read " + file + ": " + IoReasons.of(e), e);
        }
    }

    static List<DaemonSetting> parse(String file, List<String> lines) {
        List<DaemonSetting> settings = new ArrayList<>();
        Set<SettingKey> seen = EnumSet.noneOf(SettingKey.class);
        for (int i = 0; i < lines.size(); i++) {
            // Text copied from web pages or documents may contain non-breaking spaces.
            String line = lines.get(i).replace('\u00a0', ' ').strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String location = file + ":" + (i + 1) + ": ";
            try {
                DaemonSetting setting = parse(location, line);
                if (!seen.add(setting.key()) && !setting.key().isRepeatable()) {
                    throw StartException.usage("key '" + setting.key().keyName() + "' is set twice");
                }
                settings.add(setting);
            } catch (StartException e) {
                throw StartException.usage(location + e.getMessage());
            }
        }
        return settings;
    }

    private static DaemonSetting parse(String location, String line) {
        int equals = line.indexOf('=');
        if (equals < 0) {
            throw StartException.usage("'" + line + "' is not of the form key = value");
        }
        SettingKey key = SettingKey.of(line.substring(0, equals).strip());
        return new DaemonSetting(key, value(key, line.substring(equals + 1)), location + key.keyName());
    }

    /**
     * Returns the unquoted value. A repeatable key can have a value such as {@code name="text"}, in which only the part
     * after {@code =} is quoted.
     */
    private static String value(SettingKey key, String text) {
        Matcher named = NAME_AND_VALUE.matcher(text);
        return key.isRepeatable() && named.matches() ? named.group(1) + "=" + unquote(named.group(2)) : unquote(text);
    }

    /** Removes surrounding quotes and a trailing comment. */
    private static String unquote(String text) {
        Matcher quoted = QUOTED.matcher(text);
        if (quoted.matches()) {
            return quoted.group(2);
        }
        String value = TRAILING_COMMENT.matcher(text).replaceFirst("").strip();
        if (value.startsWith("\"") || value.startsWith("'")) {
            throw StartException.usage("the quotes do not enclose the whole value: " + value);
        }
        if (UNSUPPORTED_COMMENT.matcher(value).find()) {
            throw StartException.usage(
                    "a comment must start with a space and '#'; if this is not a comment, put quotes around " + value);
        }
        return value;
    }
}
