package org.skep.images.internal;

import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.skep.api.SkepException;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.Settings;
import org.skep.api.swarm.SwarmView;
import org.skep.protocol.value.ByteSize;
import org.skep.protocol.value.ValueException;

/** The settings of {@code plugin set images}. */
@Component(service = Settings.class)
public final class ImageSettings implements Settings {

    static final Setting QUOTA = new Setting("quota", "20GiB", "Disk space for stored images on each manager", false);
    static final Setting RESERVE =
            new Setting("reserve", "2GiB", "Disk space that stored images must leave free on each manager", false);

    private static final long MIN_RESERVE = 512L << 20;

    static StorageLimits limits(SwarmView view) {
        return new StorageLimits(ByteSize.parse(view.setting(QUOTA)), ByteSize.parse(view.setting(RESERVE)));
    }

    @Override
    public List<Setting> settings() {
        return List.of(QUOTA, RESERVE);
    }

    @Override
    public void validate(Setting setting, String value) {
        long bytes;
        try {
            bytes = ByteSize.parse(value);
        } catch (ValueException e) {
            throw invalid(setting, value, "use a number with b, k, m or g, such as 50g");
        }
        if (setting.equals(RESERVE) && bytes < MIN_RESERVE) {
            throw invalid(setting, value, "the Raft log needs a reserve of at least " + ByteSize.print(MIN_RESERVE));
        }
    }

    private static SkepException invalid(Setting setting, String value, String hint) {
        return SkepException.user(
                "INVALID_ARGUMENT", "invalid " + setting.name() + ": " + RegistryErrors.quote(value), hint);
    }
}
