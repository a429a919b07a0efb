package org.skep.shell.commands.swarm;

import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.command.StandardInput;
import org.skep.backup.file.Passphrase;
import org.skep.shell.commands.TextFile;
import picocli.CommandLine.Option;

/** Mixin for {@code --passphrase-file}. A backup's passphrase is never accepted as an argument. */
@StandardInput(StandardInput.Kind.SECRET)
public final class PassphraseOption {

    private static final int MAX_FILE_SIZE = 4096;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE|-",
            description =
                    "File whose first line is the passphrase of the backup file (default: prompt, or read standard input)")
    private String file = "";

    Passphrase get(Session session) throws InterruptedException {
        return file.isEmpty()
                ? Passphrase.of(session.secret("Passphrase: "))
                : TextFile.hiddenLines(session, file, MAX_FILE_SIZE).stream()
                        .findFirst()
                        .map(Passphrase::of)
                        .orElseThrow(() -> SkepException.user(
                                "NO_INPUT", file + " is empty", "its first line must be the passphrase"));
    }

    boolean isSet() {
        return !file.isEmpty();
    }

    String file() {
        return file;
    }

    /** Prompts twice on a terminal, because a typo would make the backup unreadable. */
    Passphrase getConfirmed(Session session) throws InterruptedException {
        Passphrase chosen = get(session);
        // typed() is true if the user enters the passphrase on a terminal.
        if (file.isEmpty()
                && session.typed()
                && !Passphrase.of(session.secret("Again: ")).equals(chosen)) {
            throw SkepException.user("PASSPHRASES_DIFFER", "the two passphrases differ", "try again");
        }
        return chosen;
    }
}
