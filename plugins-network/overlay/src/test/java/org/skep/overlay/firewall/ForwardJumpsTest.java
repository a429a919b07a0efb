package org.skep.overlay.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwardJumpsTest {

    /** F stands for the chain FORWARD, and U for DOCKER-USER. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-A F -j U;-A F -j ENGINE;-A U -j DROP | -I F 2 -j SKEP",
                "-A F -j U;-A F -j SKEP;-A F -j ENGINE;-A U -j DROP | ''",
                "-A F -j U;-A U -j SKEP;-A U -j DROP | -I F 2 -j SKEP;-D U -j SKEP",
                "-A F -j U;-A F -j ENGINE;-A F -j SKEP | -D F -j SKEP;-I F 2 -j SKEP",
                "-A F -j SKEP;-A F -j U | -D F -j SKEP;-I F 2 -j SKEP",
                "-A F -j SKEP | -I F 1 -j U",
                "-A F -j U;-A F -j SKEP;-A U -j SKEP;-A U -j DROP;-A U -j RETURN | -D U -j SKEP;-I U 2 -j SKEP"
            })
    void jumpsAfterTheRulesOfTheOperator(String rules, String repairs) {
        assertThat(String.join(";", jumps("-N U;" + rules).repairs())).isEqualTo(expand(repairs));
    }

    @Test
    void deletesBothJumps() {
        assertThat(jumps("-N U;-A F -j U;-A F -j SKEP;-A U -j SKEP;-A U -j RETURN")
                        .deletions())
                .containsExactly("-D FORWARD -j SKEP", "-D DOCKER-USER -j SKEP");
    }

    private static ForwardJumps jumps(String rules) {
        return new ForwardJumps(List.of(expand(rules).split(";")));
    }

    private static String expand(String text) {
        return text.replaceAll("\\bF\\b", "FORWARD").replaceAll("\\bU\\b", "DOCKER-USER");
    }
}
