package org.skep.shell.repl;

import java.util.HashMap;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.terminal.Terminal;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;
import org.skep.shell.line.ShellLine;

/**
 * The line editor of the prompt, with a status line below the input. JLine's {@code Status} is not used, because it
 * scrolls the screen whenever it appears, and a lost connection leaves its scrolling region in the user's terminal.
 */
final class PromptLineReader extends LineReaderImpl {

    private String status = "";
    private boolean editing;

    /** The text that was typed before the first press of Up. */
    private String historyPrefix = "";

    PromptLineReader(Terminal terminal) {
        super(terminal, "skep", new HashMap<>());
        getWidgets().put(CALLBACK_INIT, () -> {
            editing = !terminal.getType().startsWith(Terminal.TYPE_DUMB);
            return true;
        });
        getWidgets().put(UP_LINE_OR_SEARCH, () -> getBuffer().up() || searchHistory(-1));
        getWidgets().put(DOWN_LINE_OR_SEARCH, () -> getBuffer().down() || searchHistory(1));
        getWidgets().put(EXPAND_OR_COMPLETE, () -> isInContinuedText() ? selfInsert() : expandOrComplete());
    }

    /** Whether the cursor is in a here-document, or in a quote of several lines, where a tab is text. */
    private boolean isInContinuedText() {
        String typed = buf.upToCursor();
        return typed.contains("\n") && ShellLine.isIncomplete(typed + "x");
    }

    /** May be called on any thread. An empty text removes the status line. */
    void showStatus(String text) {
        lock.lock();
        try {
            boolean changed = !text.equals(status);
            status = text;
            if (changed && editing) {
                redisplay();
            }
        } finally {
            lock.unlock();
        }
    }

    /** A list of completions or a search replaces the status line. */
    @Override
    protected void redisplay(boolean flush) {
        lock.lock();
        try {
            boolean showsStatus = editing && post == null && !status.isEmpty();
            if (showsStatus) {
                post = () -> new AttributedString(" " + status + " ", AttributedStyle.INVERSE);
            }
            super.redisplay(flush);
            if (showsStatus) {
                post = null;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Runs when the line is finished or cancelled. */
    @Override
    protected void doCleanup(boolean newLine) {
        editing = false;
        super.doCleanup(newLine);
    }

    /** Shows the next entry that starts with the typed text. JLine's own search compares only the first word. */
    private boolean searchHistory(int direction) {
        String shown = buf.toString();
        if (history.index() > history.last() || !shown.equals(history.current())) {
            historyPrefix = shown;
            history.moveToEnd();
        }
        for (int i = history.index() + direction; i >= history.first() && i <= history.last(); i += direction) {
            String entry = history.get(i);
            if (entry.startsWith(historyPrefix) && !entry.equals(shown)) {
                history.moveTo(i);
                setBuffer(entry);
                return true;
            }
        }
        if (direction > 0) {
            history.moveToEnd();
            setBuffer(historyPrefix);
        }
        return direction > 0;
    }
}
