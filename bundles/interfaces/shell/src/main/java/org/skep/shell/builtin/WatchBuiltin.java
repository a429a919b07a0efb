package org.skep.shell.builtin;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import org.skep.api.SkepException;
import org.skep.api.command.OptionsFirst;
import org.skep.api.command.Recorded;
import org.skep.api.command.SecondsConverter;
import org.skep.api.command.Session.Screen;
import org.skep.shell.line.ShellLine;
import org.skep.shell.line.Variables;
import org.skep.shell.render.ScreenBuffer;
import org.skep.shell.render.ScreenPainter;
import org.skep.shell.session.ShellSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code watch COMMAND}: runs a command repeatedly. */
@OptionsFirst
@Command(name = "watch", description = "Run a command repeatedly until q or Ctrl-C")
public final class WatchBuiltin implements Builtin {

    @Recorded
    @Option(
            names = "-n",
            paramLabel = "SECONDS",
            converter = SecondsConverter.class,
            description = "Seconds between runs (default 2)")
    private double intervalSeconds = 2;

    @Recorded
    @Option(
            names = {"-c", "--count"},
            paramLabel = "NUM",
            description = "Stop after NUM runs")
    private int count = Integer.MAX_VALUE;

    @Parameters(arity = "1..*", paramLabel = "COMMAND", description = "Command, or a quoted pipeline")
    private List<String> words;

    @Override
    public int run(ShellSession session, Interpreter shell) throws InterruptedException {
        if (!(intervalSeconds >= 0.1 && intervalSeconds <= 86_400)) {
            throw SkepException.user(
                    "INTERVAL_INVALID",
                    "'" + intervalSeconds + "' is not a valid interval",
                    "set -n to between 0.1 and 86400 seconds");
        }
        String line = line();
        int status = 0;
        for (int i = 0; i < count && !session.isExitRequested(); i++) {
            if (i > 0 && QuitKey.await(Duration.ofMillis((long) (intervalSeconds * 1000)), session.screen())) {
                break;
            }
            if (session.screen().isPresent()) {
                status = runAndRedraw(line, session, shell);
            } else {
                status = shell.run(line, session);
                session.out().flush();
            }
        }
        return status;
    }

    @Override
    public List<String> check(ShellSession session, Interpreter shell) throws InterruptedException {
        return shell.check(line(), Variables.NONE, session);
    }

    public String line() {
        return ShellLine.of(words);
    }

    private int runAndRedraw(String line, ShellSession session, Interpreter shell) throws InterruptedException {
        ScreenBuffer bytes = new ScreenBuffer();
        int status;
        try (PrintStream screenBuffer = new PrintStream(bytes, false, StandardCharsets.UTF_8)) {
            status = shell.run(line, session.withScreenBuffer(screenBuffer));
        }
        Screen screen = session.screen().orElseThrow();
        String title = String.format(Locale.ROOT, "Every %.1fs: %s", intervalSeconds, line);
        String time = LocalTime.now().truncatedTo(ChronoUnit.SECONDS).toString();
        String header = truncate(title, screen.width() - time.length() - 1)
                + " ".repeat(Math.max(1, screen.width() - title.length() - time.length()))
                + time;
        ScreenPainter.show(header + "\n\n" + bytes.text(), screen, session.out());
        return status;
    }

    private static String truncate(String text, int width) {
        return text.length() <= width ? text : text.substring(0, Math.max(0, width));
    }
}
