package org.skep.overlay.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.overlay.FakeMachine;

class DnsListenerRulesTest {

    private final FakeMachine machine = new FakeMachine();
    private final DnsListenerRules rules = new DnsListenerRules(machine);

    @Test
    void addsOneJumpAcrossRestarts() throws Exception {
        rules.write();
        new DnsListenerRules(machine).write();
        assertThat(machine.raw).filteredOn(rule -> rule.contains("PREROUTING")).hasSize(1);
    }

    @Test
    void detectsRemovedRules() throws Exception {
        rules.write();
        assertThat(rules.hasDrift()).isFalse();
        machine.raw.removeIf(rule -> rule.contains("-m socket"));
        assertThat(rules.hasDrift()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Warning: Extension socket revision 0 not supported, missing kernel module? | xt_socket
            Couldn't load match `socket':No such file or directory                     | xt_socket
            Warning: Extension MARK revision 0 not supported, missing kernel module?   | xt_mark
            """)
    void warnsUntilTheMissingModuleIsAvailable(String error, String module) throws Exception {
        machine.errorsByInput.put("*raw", error);
        rules.write();
        assertThat(rules.warnings()).singleElement().asString().contains("the kernel has no module " + module);
        assertThat(rules.hasDrift()).isFalse();

        machine.errorsByInput.clear();
        rules.write();
        assertThat(rules.warnings()).isEmpty();
    }
}
