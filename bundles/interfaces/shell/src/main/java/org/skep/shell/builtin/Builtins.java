package org.skep.shell.builtin;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Supplier;
import org.skep.api.command.Role;
import org.skep.shell.command.CommandEntry;
import org.skep.shell.command.CommandEntry.Lease;
import org.skep.shell.command.CommandModel;
import org.skep.shell.filter.GrepFilter;
import org.skep.shell.filter.HeadFilter;
import org.skep.shell.filter.SortFilter;
import org.skep.shell.filter.TailFilter;
import org.skep.shell.filter.WordCountFilter;

/** Lists the shell's built-in commands and pipe filters. */
public final class Builtins {

    private static final int MAX_IDLE_ECHOES = 16;

    private Builtins() {}

    public static List<CommandEntry> all() {
        return List.of(
                entry(ClearBuiltin::new, "clear"),
                entry(CompleteBuiltin::new, "complete"),
                echo(),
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
        return entry(List.of(names), () -> new Lease(model(names[0], factory.get()), () -> {}));
    }

    /** Reuses the instances, because a batch can have {@code echo} in every line, and a new model is expensive. */
    private static CommandEntry echo() {
        BlockingQueue<CommandModel> idle = new ArrayBlockingQueue<>(MAX_IDLE_ECHOES);
        return entry(List.of("echo"), () -> {
            CommandModel model = Objects.requireNonNullElseGet(idle.poll(), () -> model("echo", new EchoBuiltin()));
            return new Lease(model, () -> {
                if (model.isReusable()) {
                    // Removes the text, which may be a secret, from the command and from picocli's results.
                    model.line().parseArgs();
                    idle.offer(model);
                }
            });
        });
    }

    private static CommandModel model(String name, Object command) {
        return new CommandModel(name, command, type -> List.of());
    }

    private static CommandEntry entry(List<String> words, Supplier<Lease> leases) {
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
                return leases.get();
            }
        };
    }
}
