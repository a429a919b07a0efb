package org.skep.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the CLI reference from the commands' help texts, and checks that the manual's page is up to date. */
class CliReferenceTest {

    private static final Path PAGE = Path.of("../docs/reference/cli.md");
    private static final Path GENERATED = Path.of("target/cli.md");
    private static final int WIDTH = 100;

    private static final String INTRODUCTION = """
            # CLI reference

            This page is generated from the commands. See also `help COMMAND` and `man skep`. Run a command at
            the `swarm>` prompt, as `skep COMMAND`, or over SSH; see [Shell](shell.md).

            """;

    @Test
    void pageMatchesCommands() throws Exception {
        Map<String, String> commands = HelpTexts.byCommand(WIDTH);
        assertThat(commands).containsKeys("service create", "stack deploy", "help");

        CommonOptions common = CommonOptions.of(commands.values());
        StringBuilder page = new StringBuilder(INTRODUCTION);
        page.append(index(commands)).append(common.section());
        page.append(section("skep", HelpTexts.client())).append(section("skepd", HelpTexts.daemon()));
        commands.forEach((name, help) -> page.append(section(name, common.abbreviate(help))));
        Files.writeString(GENERATED, page);

        assertThat(PAGE)
                .as("docs/reference/cli.md: copy it from distribution/%s", GENERATED)
                .hasSameTextualContentAs(GENERATED);
    }

    private static String index(Map<String, String> commands) {
        Map<String, String> linksByGroup = commands.keySet().stream()
                .collect(Collectors.groupingBy(
                        name -> name.contains(" ") ? "`" + name.split(" ")[0] + "`" : "Other commands",
                        TreeMap::new,
                        Collectors.mapping(CliReferenceTest::link, Collectors.joining(", "))));
        StringBuilder table = new StringBuilder("| Group | Commands |\n| --- | --- |\n");
        table.append("| Programs | " + link("skep") + ", " + link("skepd") + " |\n");
        linksByGroup.forEach((group, links) -> table.append("| " + group + " | " + links + " |\n"));
        return table.toString();
    }

    private static String link(String name) {
        return "[" + name.substring(name.indexOf(' ') + 1) + "](#" + name.replace(' ', '-') + ")";
    }

    private static String section(String name, String help) {
        return "\n## " + name + "\n\n```text\n" + help.strip().replaceAll("(?m) +$", "") + "\n```\n";
    }
}
