package org.skep.stacks;

import java.util.Optional;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.content.write.ContentWriter;
import org.skep.protocol.SecretSpec;
import org.skep.rules.Revisions;
import org.skep.store.Transaction;

/** Keeps the result of {@code secret update}, such as the replacement of a leaked key, until the file changes. */
record RotatedSecrets(StackMembers members, Transaction tx) {

    /** Returns whether the secret keeps its content. The secret then gets only the labels of the file. */
    boolean keep(SecretSpec file) {
        ContentWriter<?> writer = new ContentWriter<>(ContentKind.SECRET, tx);
        Optional<StoredContent> rotated = writer.contents()
                .firstVersions()
                .named(file.getAnnotations().getName())
                .filter(first -> members.includes(first.annotations()))
                .filter(first -> !writer.contents().newest(first).data().equals(file.getData()) && isUnchanged(file));
        rotated.ifPresent(first -> writer.relabel(first, file.getAnnotations().getLabelsMap()));
        return rotated.isPresent();
    }

    private boolean isUnchanged(SecretSpec file) {
        return Revisions.of(tx, Revisions.ofStack(members.stack())).stream()
                .limit(1)
                .flatMap(newest -> newest.getStack().getSecretsList().stream())
                .anyMatch(deployed -> StackObjects.digest(deployed).equals(StackObjects.digest(file)));
    }
}
