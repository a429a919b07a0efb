package org.skep.shell.render;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.util.List;
import org.skep.api.command.Session;
import org.skep.api.command.Session.Screen;
import org.skep.shell.session.ShellSession;

/** Shows long text one page at a time, if the session is interactive. */
public final class Pager {

    private static final int ESCAPE = 0x1b;
    private static final int CTRL_C = 3;
    private static final int CTRL_D = 4;
    private static final String ERASE_LINE = "\r\u001b[K";
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    private final List<String> lines;
    private final Screen screen;
    private final PrintStream out;
    private int nextLine;

    private Pager(List<String> lines, Screen screen, PrintStream out) {
        this.lines = lines;
        this.screen = screen;
        this.out = out;
    }

    public static void show(String text, ShellSession session) throws InterruptedException {
        List<String> lines = text.lines().toList();
        if (session.pagerScreen()
                .filter(screen -> lines.size() >= screen.height())
                .isEmpty()) {
            session.out().print(text);
            return;
        }
        new Pager(lines, session.pagerScreen().orElseThrow(), session.out()).run();
    }

    private void run() throws InterruptedException {
        try (Session.Keys keys = screen.raw(() -> {})) {
            forward(pageSize());
            while (nextLine < lines.size() && handleKey(keys.in())) {
                out.flush();
            }
        } catch (InterruptedIOException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            // The client has disconnected.
            nextLine = lines.size();
        } finally {
            out.print(ERASE_LINE);
            out.flush();
        }
    }

    private int pageSize() {
        return Math.max(1, screen.height() - 1);
    }

    private void forward(int count) {
        int end = Math.min(lines.size(), nextLine + count);
        out.print(ERASE_LINE);
        // In raw mode, the terminal does not add the carriage return.
        lines.subList(nextLine, end).forEach(line -> out.print(line + "\r\n"));
        nextLine = end;
        if (nextLine < lines.size()) {
            out.print("-- " + 100 * nextLine / lines.size() + "% -- space: next page, arrows: lines, q: quit");
        }
        out.flush();
    }

    /** Scrolls back by a number of lines. */
    private void back(int count) {
        out.print(CLEAR_SCREEN);
        nextLine = Math.max(0, nextLine - count - pageSize());
        forward(pageSize());
    }

    /**
     * Reads a key and scrolls.
     *
     * @return false if the user quits
     */
    private boolean handleKey(InputStream keys) throws IOException {
        switch (readKey(keys)) {
            case 'q', 'Q', CTRL_C, CTRL_D, -1 -> {
                return false;
            }
            case ' ', 'f' -> forward(pageSize());
            case '\r', '\n', 'j' -> forward(1);
            case 'k' -> back(1);
            case 'b' -> back(pageSize());
            case 'g' -> back(lines.size());
            case 'G' -> forward(lines.size());
            default -> {}
        }
        return true;
    }

    /** Reads a key, and maps arrow and page keys to the equivalent letters. */
    private static int readKey(InputStream keys) throws IOException {
        int key = keys.read();
        if (key != ESCAPE) {
            return key;
        }
        int introducer = keys.read();
        if (introducer != '[' && introducer != 'O') {
            return introducer;
        }
        int code = keys.read();
        // Skip the '~' that ends a sequence such as ESC [ 5 ~ (Page Up).
        if (Character.isDigit(code)) {
            keys.read();
        }
        return switch (code) {
            case 'A' -> 'k';
            case 'B' -> 'j';
            case '5' -> 'b';
            case '6' -> 'f';
            case 'H', '1' -> 'g';
            case 'F', '4' -> 'G';
            default -> 0;
        };
    }
}
