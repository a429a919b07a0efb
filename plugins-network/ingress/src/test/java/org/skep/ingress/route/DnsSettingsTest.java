package org.skep.ingress.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;

class DnsSettingsTest {
    @ParameterizedTest
    @ValueSource(strings = {"TOKEN=\"hunter2\"", "A=b,TOKEN='hunter2'", "TOKEN=hunter2 # zone"})
    void refusesTheSyntaxOfEnvFiles(String options) {
        assertThatThrownBy(() -> DnsSettings.validate(IngressSettings.DNS_OPTIONS, options))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line()).contains("quotes").doesNotContain("hunter2"));
    }
}
