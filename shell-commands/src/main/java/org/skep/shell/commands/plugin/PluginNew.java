package org.skep.shell.commands.plugin;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.TextArchive;
import org.skep.shell.remote.RemoteClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code plugin new}: writes a Maven project for a plug-in. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("plugin new")
@Needs(Permission.HOST_FILES)
@Command(name = "new", description = "Create a Maven project for a plugin in the directory NAME")
public final class PluginNew implements ShellCommand, Validatable {

    private static final List<String> KINDS = List.of("volume", "network", "command", "controller");

    /** A driver with such a name would replace a driver of Skep. */
    private static final Set<String> BUILT_IN_DRIVERS =
            Set.of("local", "nfs", "bridge", "host", "none", "null", "overlay");

    @Parameters(
            index = "0",
            paramLabel = "KIND",
            description = "volume, network, command or controller",
            completionCandidates = Kinds.class)
    private String kind;

    @Recorded
    @Parameters(index = "1", paramLabel = "NAME", description = "Name of the driver, command or controller")
    private String name;

    @Option(names = "--tar", description = "Write a tar archive to standard output, for use over SSH")
    private boolean tar;

    @Override
    public void validate() {
        if (!KINDS.contains(kind)) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "cannot create a plugin of the kind \"" + kind + "\"",
                    "use one of " + String.join(", ", KINDS));
        }
        if (!name.matches("[a-z][a-z0-9-]{0,29}") || BUILT_IN_DRIVERS.contains(name)) {
            throw SkepException.user(
                    "INVALID_NAME",
                    "cannot create a plugin with the name \"" + name + "\"",
                    "use a letter and up to 29 more letters, digits or '-', in lower case, and not the name of a built-in driver");
        }
    }

    @Override
    public Outcome run(Session session) {
        Path home =
                Path.of(System.getProperty("skep.home", ".")).toAbsolutePath().normalize();
        Map<String, String> files = new ProjectTemplate(home, kind).render(name);
        if (tar) {
            session.write("-", archive(files));
            return Outcome.done();
        }
        String directory = RemoteClient.of(session)
                .map(client -> writeOnClient(files, client))
                .orElseGet(() -> writeOnHost(files, session));
        return Outcome.text(
                "Created " + directory + ". To build and install the plugin:",
                "  mvn -q -f " + name + " package",
                "  skep plugin install --name " + name + " " + name + "/target/org.example." + name + "-1.0.0.jar");
    }

    private byte[] archive(Map<String, String> files) {
        Map<String, String> entries = new TreeMap<>();
        files.forEach((path, content) -> {
            entries.put(name + "/" + path, content);
            for (Path parent = Path.of(name, path).getParent(); parent != null; parent = parent.getParent()) {
                entries.put(parent + "/", "");
            }
        });
        return TextArchive.of(entries);
    }

    private String writeOnClient(Map<String, String> files, RemoteClient client) {
        String directory = client.describe(name);
        try {
            if (client.exists(name)) {
                throw ProjectWriter.exists(directory);
            }
            client.unpack(name, out -> out.write(archive(files)));
            return directory;
        } catch (IOException e) {
            throw ProjectWriter.unwritable(directory, e, "");
        }
    }

    private String writeOnHost(Map<String, String> files, Session session) {
        String alternative = "send \"plugin new " + kind + " " + name + " --tar\", and pipe the output to \"tar x\"";
        Path directory = session.environment("SKEP_PWD")
                .map(Path::of)
                .filter(Path::isAbsolute)
                .orElseThrow(() -> SkepException.user(
                        "FILE_RELATIVE",
                        "cannot create the directory " + name + ": this session has no working directory",
                        alternative))
                .resolve(name);
        new ProjectWriter(directory).write(files, alternative);
        return directory.toString();
    }

    /** Completion candidates. */
    static final class Kinds implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return KINDS.iterator();
        }
    }
}
