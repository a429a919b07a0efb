package org.skep.shell.remote;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between a client's file names and the daemon's, which have POSIX syntax. On Windows, {@code C:\app} is
 * {@code /c/app}, and {@code \\server\share} is {@code /UNC/server/share}.
 */
public record ClientPaths(boolean windows) {

    private static final Pattern WINDOWS_DRIVE = Pattern.compile("([A-Za-z]):(/.*)", Pattern.DOTALL);
    private static final Pattern POSIX_DRIVE = Pattern.compile("/([a-z])(?:/(.*))?", Pattern.DOTALL);
    private static final String UNC_PREFIX = "/UNC/";

    /** A relative name stays relative. */
    public String toDaemon(String name) {
        if (!windows) {
            return name;
        }
        String path = name.replace('\\', '/');
        Matcher drive = WINDOWS_DRIVE.matcher(path);
        if (drive.matches()) {
            return "/" + drive.group(1).toLowerCase(Locale.ROOT) + drive.group(2);
        }
        return path.startsWith("//") ? UNC_PREFIX + path.substring(2) : path;
    }

    public String toClient(String path) {
        if (!windows) {
            return path;
        }
        Matcher drive = POSIX_DRIVE.matcher(path);
        String name = drive.matches()
                ? drive.replaceFirst("$1").toUpperCase(Locale.ROOT) + drive.replaceFirst(":/$2")
                : path.replaceFirst("^" + UNC_PREFIX, "//");
        return name.replace('/', '\\');
    }
}
