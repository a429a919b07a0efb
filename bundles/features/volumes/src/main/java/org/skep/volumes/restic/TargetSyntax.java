package org.skep.volumes.restic;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.volume.BackupTarget;

/** Parses and validates the location, the options and the variables of a backup target. */
public final class TargetSyntax {

    private static final Pattern REPOSITORY = Pattern.compile("(/|sftp:[^-\\p{Cntrl}]|s3:[^\\p{Cntrl}])[^\\p{Cntrl}]*");
    private static final Pattern URL_WITH_PASSWORD = Pattern.compile("^s3:[^@]*@|^sftp://[^/@]*:[^/@]*@");
    private static final Pattern OPTION = Pattern.compile("[a-z0-9]+\\.[a-z0-9-]+");
    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*=[^\\x00]*");

    private TargetSyntax() {}

    public static void validate(BackupTarget target) {
        // Check this first, because the next message repeats the repository.
        if (URL_WITH_PASSWORD.matcher(target.getRepository()).find()) {
            throw invalid(
                    "the repository must not contain credentials", "use --env-secret for S3, and an SSH key for SFTP");
        }
        if (!REPOSITORY.matcher(target.getRepository()).matches()) {
            throw invalid(
                    "invalid repository \"" + ErrorValues.sanitize(target.getRepository()) + "\"",
                    "use an absolute path, sftp:USER@HOST:PATH or s3:URL/BUCKET");
        }
        target.getOptionsMap().forEach((key, value) -> {
            if (!OPTION.matcher(key).matches() || value.indexOf('\0') >= 0) {
                throw invalid(
                        "invalid restic option \"" + ErrorValues.sanitize(key) + "\"",
                        "\"restic options\" lists the options");
            }
        });
    }

    public static Map<String, String> options(List<String> options) {
        Map<String, String> parsed = new HashMap<>();
        for (String option : options) {
            int separator = option.indexOf('=');
            if (separator < 0) {
                throw invalid("--opt " + option + " has no value", "use KEY=VALUE");
            }
            parsed.put(option.substring(0, separator), option.substring(separator + 1));
        }
        return parsed;
    }

    /** @param source names the lines in error messages */
    public static Map<String, String> variables(List<String> lines, String source) {
        Map<String, String> variables = new HashMap<>();

        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String position = "line " + (i + 1) + " of " + source;
            if (!VARIABLE.matcher(line).matches()) {
                throw invalid(position + " is not NAME=VALUE", "");
            }
            if (line.startsWith("RESTIC_PASSWORD") || line.startsWith("RESTIC_REPOSITORY")) {
                throw invalid(position + " sets the password or repository", "use --password-secret and --repository");
            }
            int separator = line.indexOf('=');
            variables.put(line.substring(0, separator), line.substring(separator + 1));
        }
        return variables;
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
