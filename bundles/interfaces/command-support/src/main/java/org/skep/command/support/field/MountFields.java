package org.skep.command.support.field;

import java.util.List;
import org.skep.command.support.KeyValueLayout;
import org.skep.command.support.value.MountParser;
import org.skep.docker.json.ContainerFields;
import org.skep.protocol.Mount;

/** The service settings for mounts. */
final class MountFields {

    private static final FlagType<Mount> MOUNT = FlagType.of("MOUNT", MountParser::parse);

    static final List<ServiceSetting<?>> ALL =
            List.of(ServiceSetting.of(ContainerFields.MOUNTS, MOUNT.list(Mount::getTarget))
                    .lines("Mounts", (layout, mounts) -> mounts.forEach(mount -> print(mount, layout)))
                    .flags(
                            "--mount",
                            "Volume, bind or tmpfs mounts",
                            MOUNT,
                            (mounts, added) -> CollectionEdits.replacing(mounts, Mount::getTarget, added),
                            FlagType.text("TARGET"),
                            (mounts, targets) -> CollectionEdits.without(mounts, Mount::getTarget, targets)));

    private MountFields() {}

    private static void print(Mount mount, KeyValueLayout layout) {
        layout.field("Target", mount.getTarget())
                .field(" Source", mount.getSource())
                .field(" ReadOnly", mount.getReadonly())
                .field(" Type", MountParser.print(mount.getType()));
    }
}
