package org.skep.compose.mapping;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.compose.schema.FileModeParser;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.protocol.Mount.BindOptions.Propagation;

/** The keys of an entry in a service's {@code volumes}. */
public final class MountKeys {

    /**
     * An internal key that holds the short syntax's options other than {@code ro} and {@code rw}, such as
     * {@code nocopy,rshared}.
     */
    public static final String OPTIONS = "x-options";

    private static final KeyTable<MountDraft> BIND = KeyTable.<MountDraft>of(
            SchemaKey.of(
                    "propagation",
                    ScalarParser.oneOf(Propagation.class),
                    (mount, propagation) -> mount.bind().setPropagation(propagation),
                    "Mount propagation. Default: `rprivate`."),
            SchemaKey.of(
                    "create_host_path",
                    ScalarParser.BOOLEAN,
                    (mount, enabled) -> mount.bind().setCreatemountpoint(enabled),
                    "Create the host directory if it is missing. Default: `true`. Skep never creates"
                            + " sockets, devices, or the read-only paths and standard files in system"
                            + " directories, such as `/etc/timezone`."),
            SchemaKey.of(
                    "recursive",
                    ScalarParser.STRING,
                    MountDraft::recursive,
                    "How submounts are included: `enabled`, `disabled`, `writable` or `readonly`."),
            SchemaKey.unsupported("selinux", "label the files on the hosts instead"));

    private static final KeyTable<MountDraft> VOLUME = KeyTable.<MountDraft>of(
            SchemaKey.of(
                    "nocopy",
                    ScalarParser.BOOLEAN,
                    (mount, enabled) -> mount.volume().setNocopy(enabled),
                    "Do not copy the image's files into a new volume."),
            SchemaKey.of(
                    "subpath",
                    ScalarParser.STRING,
                    (mount, path) -> mount.volume().setSubpath(path),
                    "Subdirectory of the volume to mount."),
            SchemaKey.unsupported("labels", "set labels on the top-level volume instead"));

    private static final KeyTable<MountDraft> TMPFS = KeyTable.<MountDraft>of(
            SchemaKey.of(
                    "size", ScalarParser.SIZE, (mount, size) -> mount.tmpfs().setSizeBytes(size), "Maximum size."),
            SchemaKey.of(
                    "mode", new FileModeParser(), (mount, mode) -> mount.tmpfs().setMode(mode), "File permissions."));

    private static final KeyTable<MountDraft> KEYS = KeyTable.<MountDraft>of(
            SchemaKey.of(
                    "type",
                    ScalarParser.oneOf(MountDraft.Type.class),
                    MountDraft::type,
                    "`volume`, `bind` or `tmpfs`."),
            SchemaKey.of(
                    "source",
                    ScalarParser.STRING,
                    MountDraft::source,
                    "Name of a top-level volume, or a path on the host."),
            SchemaKey.of("target", ScalarParser.STRING, MountDraft::target, "Path in the container."),
            SchemaKey.of("read_only", ScalarParser.BOOLEAN, MountDraft::readOnly, "Mount read-only."),
            SchemaKey.ignored("consistency", "Ignored on Linux."),
            SchemaKey.group("bind", BIND, ""),
            SchemaKey.group("volume", VOLUME, ""),
            SchemaKey.group("tmpfs", TMPFS, ""),
            SchemaKey.rejected("image", "images cannot be mounted"),
            SchemaKey.withPath(OPTIONS, ScalarParser.STRING, MountDraft::options, ""));

    /**
     * Parses the entries into drafts instead of mounts, because building a mount requires the project's volume
     * declarations.
     */
    static final ValueParser<List<MountDraft>> PARSER = new ListParser<>(
            new EmptySourceCheck(
                    new MappingParser<>(KEYS, MountDraft::new, MountDraft::validate, MountKeys::expandShortSyntax)),
            MountKeys::identity);

    private MountKeys() {}

    private static YamlNode expandShortSyntax(YamlNode node) {
        Scalar shortSyntax = (Scalar) node;
        String[] parts = shortSyntax.text().split(":", 3);
        if (parts.length == 1) {
            return MappingParser.mapping(shortSyntax, "type", "volume", "target", parts[0]);
        }
        // Leave an empty source unexpanded, so that EmptySourceCheck reports it.
        if (parts[0].isEmpty()) {
            return node;
        }
        List<String> options = new ArrayList<>(List.of(parts.length == 3 ? parts[2].split(",") : new String[0]));
        boolean readOnly = options.lastIndexOf("ro") > options.lastIndexOf("rw");
        options.removeAll(List.of("ro", "rw"));
        boolean isHostPath = parts[0].startsWith("/") || parts[0].startsWith(".") || parts[0].startsWith("~");
        return MappingParser.mapping(
                shortSyntax,
                "type",
                isHostPath ? "bind" : "volume",
                "source",
                parts[0],
                "target",
                parts[1],
                "read_only",
                readOnly ? "true" : null,
                OPTIONS,
                options.isEmpty() ? null : String.join(",", options));
    }

    /** Identifies a mount by its target without trailing slashes, for merging lists. */
    private static Object identity(YamlNode mount) {
        return mount instanceof Mapping mapping
                        && mapping.fields().containsKey("target")
                        && mapping.fields().get("target").value() instanceof Scalar target
                ? target.text().replaceFirst("/+$", "")
                : mount.position();
    }

    /**
     * Rejects a short syntax with an empty source, such as {@code :/data}, which cannot be expanded to the long syntax.
     * The usual cause is an unset variable.
     */
    private record EmptySourceCheck(ValueParser<MountDraft> delegate) implements ValueParser<MountDraft> {

        @Override
        public YamlNode canonicalize(YamlNode node) {
            return delegate.canonicalize(node);
        }

        @Override
        public Optional<KeyTable<?>> nestedKeys() {
            return delegate.nestedKeys();
        }

        @Override
        public Optional<MountDraft> read(YamlNode node, ValuePath where) {
            if (node instanceof Scalar shortSyntax && shortSyntax.isPresent()) {
                String templateSuffix = shortSyntax.template().isEmpty()
                        ? ""
                        : ", expanded from " + ProblemCollector.quote(shortSyntax.template());
                where.error("there is no source before the colon in " + ProblemCollector.quote(shortSyntax.text())
                        + templateSuffix + ": name a volume or a directory");
                return Optional.empty();
            }
            return delegate.read(node, where);
        }
    }
}
