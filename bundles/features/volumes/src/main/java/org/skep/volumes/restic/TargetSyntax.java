package org.skep.volumes.restic;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.compose.reader.CredentialFile;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.volume.BackupTarget;

/** Parses and validates the location, the options and the variables of a backup target. */
public final class TargetSyntax {

    private static final Pattern REPOSITORY =
            Pattern.compile("(/|sftp:[^-\\p{Cntrl}]|(s3:|rest:https?://)[^\\p{Cntrl}])[^\\p{Cntrl}]*");
    private static final Pattern URL_WITH_PASSWORD = Pattern.compile("^(s3|rest):[^@]*@|^sftp://[^/@]*:[^/@]*@");
    private static final Pattern OPTION = Pattern.compile("[a-z0-9]+\\.[a-z0-9-]+");

    private TargetSyntax() {}

    public static void validate(BackupTarget target) {
        // Check this first, because the next message repeats the repository.
        if (URL_WITH_PASSWORD.matcher(target.getRepository()).find()) {
            throw invalid(
                    "the repository must not contain credentials",
                    "use --env-secret for S3 and REST, and an SSH key for SFTP");
        }
        if (!REPOSITORY.matcher(target.getRepository()).matches()) {
            throw invalid(
                    "invalid repository \"" + ErrorValues.sanitize(target.getRepository()) + "\"",
                    "use an absolute path, sftp:USER@HOST:PATH, s3:URL/BUCKET or rest:URL");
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

    /** @param source names the env file in error messages */
    public static Map<String, String> variables(byte[] content, String source) {
        Map<String, String> variables = CredentialFile.read(content, source);
        variables.forEach((name, value) -> {
            String upperCase = name.toUpperCase(Locale.ROOT);
            if (name.startsWith("RESTIC_PASSWORD") || name.startsWith("RESTIC_REPOSITORY")) {
                throw invalid(source + " sets the password or repository", "use --password-secret and --repository");
            }
            if (upperCase.matches("(AWS|RESTIC)_.*") && !variables.containsKey(upperCase)) {
                throw invalid(source + " sets " + name + ", which restic ignores", "use the name " + upperCase);
            }
            if (value.indexOf('\0') >= 0) {
                throw invalid("the value of " + name + " in " + source + " has a NUL character", "use single quotes");
            }
        });
        return variables;
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
