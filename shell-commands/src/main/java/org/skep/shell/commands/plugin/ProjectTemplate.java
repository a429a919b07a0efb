package org.skep.shell.commands.plugin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;

/**
 * A Maven project in {@code share/sdk/templates} of the distribution: the files in {@code common}, and the files of one
 * kind.
 *
 * @param home the directory of the distribution
 */
record ProjectTemplate(Path home, String kind) {

    private static final String NAME_PLACEHOLDER = "PLUGIN_NAME";
    private static final String HOME_PLACEHOLDER = "SKEP_HOME";

    /** Returns the contents of the project's files, by relative path. */
    Map<String, String> render(String name) {
        Path templates = home.resolve("share/sdk/templates");
        String escapedHome = home.toString().replace("&", "&amp;").replace("<", "&lt;");
        Map<String, String> files = new TreeMap<>();
        try {
            for (Path directory : List.of(templates.resolve("common"), templates.resolve(kind))) {
                try (Stream<Path> tree = Files.walk(directory)) {
                    for (Path file : tree.filter(Files::isRegularFile).toList()) {
                        files.put(
                                directory.relativize(file).toString(),
                                Files.readString(file)
                                        .replace(NAME_PLACEHOLDER, name)
                                        .replace(HOME_PLACEHOLDER, escapedHome));
                    }
                }
            }
        } catch (IOException e) {
            throw SkepException.resource(
                    "TEMPLATE_UNREADABLE",
                    "cannot read the " + kind + " template in " + templates + ": " + IoReasons.of(e),
                    "install Skep again",
                    e);
        }
        return files;
    }
}
