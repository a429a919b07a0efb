package org.skep.shell.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.shell.TestSession;
import org.skep.shell.TestSession.Result;

class StoppedComponentTest {

    private static StoppedComponent parse(String property) throws Exception {
        String description = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="org.example.Up">
                  <property name="skep.needs" type="String" value="DEPLOY"/>
                  %s
                  <service scope="prototype"><provide interface="org.example.Service"/></service>
                </scr:component>
                """.formatted(property);
        return StoppedComponent.parse(
                "org.example", Optional.empty(), new ByteArrayInputStream(description.getBytes(UTF_8)));
    }

    @Test
    void readsNameAndServices() throws Exception {
        StoppedComponent component = parse("<property name=\"skep.command.name\" value=\"compose up\"/>");
        assertThat(component.names()).containsExactly("compose up");
        assertThat(component.services()).containsExactly("org.example.Service");
    }

    @ParameterizedTest
    @ValueSource(strings = {"compose up -d", "docker compose -f a.yaml start", "compose up --help", "help compose up"})
    void commandNamesItsStoppedBundle(String line) throws Exception {
        TestSession session = new TestSession();
        session.commands.stopped.add(
                parse("<property name=\"skep.command.name\">compose up\n compose start\n</property>"));
        assertThat(session.run(line))
                .isEqualTo(new Result(
                        1,
                        "",
                        "Error: cannot run 'compose up': the bundle org.example is stopped on this node"
                                + " (start it with 'bundle start org.example')\n"));
    }
}
