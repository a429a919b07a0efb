package org.skep.alerts;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.swarm.Setting;

class AlertSettingsTest {

    private final AlertSettings settings = new AlertSettings();

    @Test
    void rejectsInvalidValuesButAcceptsDefaults() {
        for (Setting setting : settings.settings()) {
            settings.validate(setting, setting.defaultValue());
            assertThatThrownBy(() -> settings.validate(setting, "87")).isInstanceOf(SkepException.class);
        }
    }

    @Test
    void omitsHeartbeatUrlFromError() {
        assertThatThrownBy(() -> settings.validate(AlertSettings.HEARTBEAT_URL, "http://127.0.0.1/private path"))
                .hasMessage("invalid URL: the syntax is invalid")
                .hasNoCause();
    }
}
