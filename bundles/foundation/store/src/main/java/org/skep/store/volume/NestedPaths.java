package org.skep.store.volume;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.placement.BindMounts;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Finds the services that mount a parent or a subdirectory of a host path, and so use some of the same files. */
record NestedPaths(View view) {
    private static final String AT = "at ";
    private static final String BELOW = "below ";
    private static final TableIndex<Service> SERVICES = TableIndex.of(service -> mounts(service)
            .map(NestedPaths::path)
            .flatMap(path -> Stream.concat(Stream.of(AT + path), parents(path).map(BELOW::concat))));

    /** Returns nothing for a volume. */
    Stream<VolumeUse.User> users(Volume record) {
        if (!record.hasHostPath()) {
            return Stream.empty();
        }
        String path = Names.of(record);
        return Stream.concat(Stream.of(BELOW + path), parents(path).map(AT::concat))
                .flatMap(view.services().by(SERVICES)::get)
                .flatMap(service -> mounts(service)
                        .filter(mount -> path(mount).startsWith(path + "/") || path.startsWith(path(mount) + "/"))
                        .map(mount -> new VolumeUse.User(VolumeUse.sampleTask(service, 1), mount)));
    }

    private static Stream<Mount> mounts(Service service) {
        return service.getSpec().getTask().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.BIND
                        && !VolumeUse.isTemplate(mount)
                        && !BindMounts.isSystemPath(mount.getSource()));
    }

    private static String path(Mount mount) {
        return HostPaths.normalize(mount.getSource());
    }

    private static Stream<String> parents(String path) {
        return IntStream.range(1, path.length())
                .filter(index -> path.charAt(index) == '/')
                .mapToObj(index -> path.substring(0, index));
    }
}
