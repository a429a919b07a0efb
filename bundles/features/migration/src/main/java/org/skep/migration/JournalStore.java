package org.skep.migration;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.control.Control;
import org.skep.docker.json.JsonReader;
import org.skep.protocol.control.GetMigrationRequest;
import org.skep.protocol.control.MigrationRecord;
import org.skep.protocol.control.MigrationWrite;
import org.skep.protocol.revision.Requester;

/**
 * Stores the journal in the swarm's state, so that any manager can continue. A copy in a file lets an administrator
 * restore swarm mode's services without a working Skep.
 */
final class JournalStore {
    private final Control control;
    private final Path file;
    private final Requester by;
    private MigrationJournal journal = MigrationJournal.EMPTY;
    private long sequence;

    JournalStore(Control control, Path file, Requester by) {
        this.control = control;
        this.file = file;
        this.by = by;
    }

    void load() {
        MigrationRecord stored =
                control.leader().call(leader -> leader.getMigration(GetMigrationRequest.getDefaultInstance()));
        sequence = stored.getSequence();
        if (stored.getJournal().isEmpty()) {
            return;
        }
        try (InputStream in = new GZIPInputStream(stored.getJournal().newInput())) {
            journal = MigrationJournal.fromJson(in.readAllBytes());
        } catch (IOException e) {
            throw SkepException.resource(
                    "MIGRATION_FAILED", "cannot read the journal of the migration: " + e.getMessage(), "", e);
        }
    }

    MigrationJournal current() {
        return journal;
    }

    void save(MigrationJournal next) {
        save(next, MigrationWrite.newBuilder());
    }

    /** Stores the journal and applies the changes in one transaction. */
    void save(MigrationJournal next, MigrationWrite.Builder changes) {
        byte[] json = next.toJson();
        try {
            DurableFile.write(file, json);
        } catch (IOException e) {
            throw SkepException.resource("MIGRATION_FAILED", "cannot write " + file + ": " + e.getMessage(), "", e);
        }
        write(changes, json);
        sequence++;
        journal = next;
    }

    /** Returns the problems that {@link #save} would have. */
    List<String> dryRun(MigrationJournal next, MigrationWrite.Builder changes) {
        byte[] json = next.toJson();
        // A journal that exceeds the parser's limits could not be loaded after an interruption.
        JsonReader.read(json);
        return write(changes.setDryRun(true), json);
    }

    /** Fails with {@code MIGRATION_CONFLICT} if the stored journal has changed since it was read. */
    private List<String> write(MigrationWrite.Builder changes, byte[] json) {
        ByteString.Output compressed = ByteString.newOutput();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        changes.setSequence(sequence).setJournal(compressed.toByteString()).setBy(by);
        return control.leader()
                .call(leader -> leader.writeMigration(changes.build()))
                .getProblemsList();
    }
}
