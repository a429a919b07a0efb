package org.skep.shell.render;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Session;

class TerminalTableTest {

    private static final List<String> TASKS = List.of(
            "ID\tNAME\tIMAGE\tNODE\tDESIRED STATE\tCURRENT STATE\tERROR\tPORTS",
            "o2ocr6cz4l946o5vsq0kd8dub\tweb.1\texample.com/team/web:2026.1\thost1\tRunning\tRunning 2 minutes ago\t\t",
            "3jctv2vwd8fdvkoow4uei9cma\tweb.2\texample.com/team/web:2026.1\thost2\tShutdown\tFailed 5 seconds ago\t"
                    + "task: non-zero exit (1): cannot connect to the database at db:5432, because the password is wrong\t");

    private record FixedScreen(int width, boolean colour) implements Session.Screen {
        @Override
        public int height() {
            return 24;
        }

        @Override
        public Session.Keys raw(Runnable resized) {
            throw new UnsupportedOperationException();
        }
    }

    private static List<String> layOut(List<String> lines, int width) {
        return TerminalTable.layOut(lines, new FixedScreen(width, false), true).toList();
    }

    @Test
    void tableThatFitsLooksAsInAPipe() {
        assertThat(layOut(TASKS, 300))
                .isEqualTo(TableLayout.align(TASKS).map(String::stripTrailing).toList());
    }

    @Test
    void keepsNamesStatesAndErrorsAtEveryWidth() {
        for (int width = 40; width <= 250; width++) {
            int limit = width;
            List<String> lines = layOut(TASKS, width);

            assertThat(lines).allMatch(line -> line.length() <= limit);
            assertThat(String.join(" ", lines).replaceAll(" +", " "))
                    .contains(
                            "web.2",
                            "host2",
                            "Failed 5 seconds ago",
                            TASKS.get(2).split("\t", -1)[6]);
        }
    }

    @Test
    void namesTheColumnsThatAreOmitted() {
        assertThat(layOut(TASKS, 80))
                .startsWith("NAME   IMAGE                  NODE   DESIRED STATE  CURRENT STATE          PORTS")
                .endsWith("(no room for ID)");
    }

    @Test
    void shortIdKeepsTheMarkerOfThisNode() {
        assertThat(layOut(List.of("ID\tHOSTNAME", "o2ocr6cz4l946o5vsq0kd8dub *\thost1"), 30))
                .endsWith("o2ocr6cz4l *  host1");
    }

    @Test
    void coloursOnlyStates() {
        List<String> lines = List.of("NAME\tSTATUS", "down\u001b[2J\tDown");

        assertThat(TerminalTable.layOut(lines, new FixedScreen(80, true), true))
                .endsWith("down [2J   \u001b[31mDown\u001b[0m");
    }
}
