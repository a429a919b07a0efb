package org.skep.shell.builtin;

import java.util.List;
import java.util.function.Supplier;
import org.skep.api.command.Role;
import org.skep.shell.command.CommandEntry;
import org.skep.shell.command.CommandModel;
import org.skep.shell.filter.GrepFilter;
import org.skep.shell.filter.HeadFilter;
import org.skep.shell.filter.SortFilter;
import org.skep.shell.filter.TailFilter;
import org.skep.shell.filter.WordCountFilter;

/** Lists the shell's built-in commands and pipe filters. */
public final class Builtins {

    private Builtins() {}

    public static List<CommandEntry> all() {
        return List.of(
                entry(ClearBuiltin::new, "clear"),
                entry(CompleteBuiltin::new, "complete"),
                entry(EchoBuiltin::new, "echo"),
                entry(ExitBuiltin::new, "exit", "quit"),
                entry(HelpBuiltin::new, "help", "?"),
                entry(HistoryBuiltin::new, "history"),
                entry(SourceBuiltin::new, "source"),
                entry(WatchBuiltin::new, "watch"),
                entry(WhoamiBuiltin::new, "whoami"),
                entry(GrepFilter::new, "grep"),
                entry(HeadFilter::new, "head"),
                entry(SortFilter::new, "sort"),
                entry(TailFilter::new, "tail"),
                entry(WordCountFilter::new, "wc"));
    }

    private static CommandEntry entry(Supplier<Object> factory, String... names) {
        List<String> words = List.of(names);
        return new CommandEntry() {
            @Override
            public List<String> names() {
                return words;
            }

            @Override
            public Role role() {
                return Role.VIEWER;
            }

            @Override
            public boolean stackScoped() {
                return true;
            }

            @Override
            public Lease open() {
                return new Lease(new CommandModel(name(), factory.get(), type -> List.of()), () -> {});
            }
        };
    }
}
