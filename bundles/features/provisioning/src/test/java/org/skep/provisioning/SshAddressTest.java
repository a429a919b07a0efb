package org.skep.provisioning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SshAddressTest {

    @Test
    void appliesDefaultUserAndPort() {
        assertThat(SshAddress.parse("ssh://host1")).isEqualTo(new SshAddress("root", "host1", 22));
        assertThat(SshAddress.parse("ssh://ada@10.0.0.1:2222")).isEqualTo(new SshAddress("ada", "10.0.0.1", 2222));
        assertThat(SshAddress.parse("ssh://root@[fd00::1]").host()).isEqualTo("[fd00::1]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"host1", "http://host1", "ssh://", "ssh://host1/path", "ssh://a b"})
    void rejectsInvalidAddress(String text) {
        assertThatThrownBy(() -> SshAddress.parse(text)).hasMessage("'" + text + "' is not a valid SSH address");
    }

    @Test
    void omitsPasswordFromError() {
        assertThatThrownBy(() -> SshAddress.parse("ssh://root:geheim@host1"))
                .hasMessage("an SSH address must not contain a password");
    }
}
