package org.skep.stacks;

import java.util.Optional;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.content.write.ContentWriter;
import org.skep.protocol.SecretSpec;
import org.skep.rules.ReplacedContents;
import org.skep.store.Transaction;

/** Keeps deploys and rollbacks from bringing back content that a command has replaced, such as a leaked key. */
record RotatedSecrets(StackMembers members, Transaction tx) {

    /** Returns whether the secret keeps its content. The secret then gets only the requested labels. */
    boolean keep(SecretSpec requested) {
        ContentWriter<?> writer = new ContentWriter<>(ContentKind.SECRET, tx);
        Optional<StoredContent> kept = writer.contents()
                .firstVersions()
                .named(requested.getAnnotations().getName())
                .filter(first -> members.includes(first.annotations()))
                .filter(first -> {
                    StoredContent newest = writer.contents().newest(first);
                    return !newest.data().equals(requested.getData())
                            && new ReplacedContents(first.id(), newest.version()).contains(requested.getData());
                });
        kept.ifPresent(first -> writer.relabel(first, requested.getAnnotations().getLabelsMap()));
        return kept.isPresent();
    }
}
