package org.skep.api.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.mount.Mounter;
import org.skep.api.mount.Origin;

/** A fake mount table. It does not change any directory. */
public final class FakeMounter implements Mounter {

    public final Map<Path, String> table = new HashMap<>();
    public Optional<String> failure = Optional.empty();
    public final List<Origin> mounts = new ArrayList<>();

    @Override
    public void mount(Origin origin, Path directory) {
        failure.ifPresent(reason -> {
            throw new MountException(reason);
        });
        mounts.add(origin);
        table.put(directory, origin.source());
    }

    @Override
    public void unmount(Path directory) {
        table.remove(directory);
    }

    @Override
    public Optional<String> mounted(Path directory) {
        return Optional.ofNullable(table.get(directory));
    }
}
