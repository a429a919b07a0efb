package org.skep.shell.commands.testing;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.feature.StoredBuild;
import org.skep.command.support.feature.SwarmBuilds;

/** Keeps builds in memory. Only an image that was built from a commit has a source. */
public final class FakeSwarmBuilds implements SwarmBuilds {

    public final Map<SwarmImageName, String> sources = new HashMap<>();
    public final Set<String> reserved = new HashSet<>();
    public boolean full;

    private final Map<String, StoredBuild> builds = new HashMap<>();

    @Override
    public Optional<StoredBuild> find(String stack, String inputs) {
        return Optional.ofNullable(builds.get(stack + inputs));
    }

    @Override
    public void save(StoredBuild build) {
        builds.put(build.stack() + build.inputs(), build);
    }

    @Override
    public void publish(String stack, SwarmImageName image, Optional<String> commit) {
        commit.ifPresent(id -> sources.putIfAbsent(new SwarmImageName(image.repository(), "", image.digest()), id));
    }

    @Override
    public Map<SwarmImageName, String> sources() {
        return sources;
    }

    @Override
    public Reservation reserve(Set<String> repositories) {
        if (full) {
            throw SkepException.state("CAPACITY_EXCEEDED", "the managers are full", "");
        }
        reserved.addAll(repositories);
        return () -> reserved.removeAll(repositories);
    }
}
