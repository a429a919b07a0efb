package org.skep.compose.key;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.compose.form.FileMode;
import org.skep.compose.form.Form;
import org.skep.compose.form.Key;
import org.skep.compose.form.Keys;
import org.skep.compose.form.ListOf;
import org.skep.compose.form.Section;
import org.skep.compose.form.Value;
import org.skep.compose.form.Where;
import org.skep.compose.tree.Node;
import org.skep.compose.tree.Node.Fields;
import org.skep.compose.tree.Node.Scalar;
import org.skep.compose.tree.Problems;
import org.skep.protocol.Mount.BindOptions.Propagation;

/** The {@code volumes} of a service. */
public final class MountKeys {

    /** How a mount is told what else stands behind the last colon of its short form. */
    public static final String OPTIONS = "x-options";

    private static final Keys<MountDraft> BIND = Keys.<MountDraft>of(
            Key.of(
                    "propagation",
                    Value.oneOf(Propagation.class),
                    (mount, way) -> mount.bind().setPropagation(way),
                    "Of mounts below it, `rprivate` by default."),
            Key.of(
                    "create_host_path",
                    Value.SWITCH,
                    (mount, on) -> mount.bind().setCreatemountpoint(on),
                    "Make the directory where it is missing; so by default."),
            Key.of(
                    "recursive",
                    Value.TEXT,
                    MountDraft::recursive,
                    "Whether mounts below it come along: `enabled`, `disabled`, `writable` or `readonly`."),
            Key.idle("selinux", "label the files on the hosts"));

    private static final Keys<MountDraft> VOLUME = Keys.<MountDraft>of(
            Key.of(
                    "nocopy",
                    Value.SWITCH,
                    (mount, on) -> mount.volume().setNocopy(on),
                    "Leave out what the image has there."),
            Key.of(
                    "subpath",
                    Value.TEXT,
                    (mount, path) -> mount.volume().setSubpath(path),
                    "A directory of the volume."),
            Key.idle("labels", "labels are for the volume at the top of the file"));

    private static final Keys<MountDraft> TMPFS = Keys.<MountDraft>of(
            Key.of("size", Value.SIZE, (mount, size) -> mount.memory().setSizeBytes(size), "At most so much."),
            Key.of("mode", new FileMode(), (mount, mode) -> mount.memory().setMode(mode), "Its permissions."));

    private static final Keys<MountDraft> KEYS = Keys.<MountDraft>of(
            Key.of("type", Value.oneOf(MountDraft.Type.class), MountDraft::type, "`volume`, `bind` or `tmpfs`."),
            Key.of(
                    "source",
                    Value.TEXT,
                    MountDraft::source,
                    "A volume of the top of the file, or a path on the hosts."),
            Key.of("target", Value.TEXT, MountDraft::target, "Path in the container."),
            Key.of("read_only", Value.SWITCH, MountDraft::readOnly, "No writing."),
            Key.ignored("consistency", "Of no concern on Linux."),
            Key.group("bind", BIND, ""),
            Key.group("volume", VOLUME, ""),
            Key.group("tmpfs", TMPFS, ""),
            Key.refused("image", "images cannot be mounted"),
            Key.checked(OPTIONS, Value.TEXT, MountDraft::options, ""));

    /** Mounts of a service know its project's volumes only when they are complete, so they stay drafts. */
    static final Form<List<MountDraft>> FORM = new ListOf<>(
            new CheckedMount(new Section<>(KEYS, MountDraft::new, MountDraft::at, MountKeys::longForm)),
            MountKeys::target);

    private MountKeys() {}

    private static Node longForm(Node node) {
        Scalar written = (Scalar) node;
        String[] parts = written.text().split(":", 3);
        if (parts.length == 1) {
            return Section.mapping(written, "type", "volume", "target", parts[0]);
        }
        if (parts[0].isEmpty()) {
            return node;
        }
        List<String> options = new ArrayList<>(List.of(parts.length == 3 ? parts[2].split(",") : new String[0]));
        boolean readOnly = options.lastIndexOf("ro") > options.lastIndexOf("rw");
        options.removeAll(List.of("ro", "rw"));
        boolean path = parts[0].startsWith("/") || parts[0].startsWith(".") || parts[0].startsWith("~");
        return Section.mapping(
                written,
                "type",
                path ? "bind" : "volume",
                "source",
                parts[0],
                "target",
                parts[1],
                "read_only",
                readOnly ? "true" : null,
                OPTIONS,
                options.isEmpty() ? null : String.join(",", options));
    }

    private static Object target(Node mount) {
        return mount instanceof Fields fields
                        && fields.fields().containsKey("target")
                        && fields.fields().get("target").value() instanceof Scalar target
                ? target.text().replaceFirst("/+$", "")
                : mount.at();
    }

    /** Refuses a short form with an empty source, which has no long form. The usual cause is a variable that is not set. */
    private record CheckedMount(Form<MountDraft> form) implements Form<MountDraft> {

        @Override
        public Node canonical(Node node) {
            return form.canonical(node);
        }

        @Override
        public Optional<Keys<?>> keys() {
            return form.keys();
        }

        @Override
        public Optional<MountDraft> read(Node node, Where where) {
            if (node instanceof Scalar written && written.present()) {
                String from = written.template().isEmpty() ? "" : ", from " + Problems.shown(written.template());
                where.error("there is no source before the colon in " + Problems.shown(written.text()) + from
                        + ": name a volume or a directory");
                return Optional.empty();
            }
            return form.read(node, where);
        }
    }
}
