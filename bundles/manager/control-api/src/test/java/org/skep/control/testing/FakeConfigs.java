package org.skep.control.testing;

import java.util.ArrayList;
import java.util.List;
import org.skep.api.SkepException;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;

/** Configs in a list. */
public final class FakeConfigs extends FakeVersions<Config, ConfigSpec> {

    public final List<Config> all = new ArrayList<>();

    @Override
    public List<Config> list() {
        return all;
    }

    @Override
    public Config get(String reference) {
        return all.stream()
                .filter(config -> List.of(
                                config.getId(),
                                config.getSpec().getAnnotations().getName())
                        .contains(reference))
                .findFirst()
                .orElseThrow(() -> SkepException.user("NOT_FOUND", "no such config: " + reference, ""));
    }

    @Override
    public Config create(ConfigSpec spec) {
        Config config = Config.newBuilder()
                .setId("config1")
                .setMeta(Fakes.meta(3, 120))
                .setSpec(spec)
                .build();
        all.add(config);
        return config;
    }

    @Override
    public void remove(String reference) {
        all.remove(get(reference));
    }
}
