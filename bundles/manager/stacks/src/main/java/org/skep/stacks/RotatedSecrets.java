package org.skep.stacks;

import java.util.Optional;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.content.write.ContentWriter;
import org.skep.protocol.SecretSpec;
import org.skep.store.Transaction;

/** Keeps the result of {@code secret update}, such as the replacement of a leaked key, until the secret's file changes. */
record RotatedSecrets(StackMembers members, Transaction tx) {

    /** Returns whether the secret keeps its content. The secret then gets only the labels of the file. */
    boolean keep(SecretSpec file) {
        Optional<StoredContent> first =
                find(file).filter(found -> reader().newest(found).rotatedFrom() != 0);
        if (first.isEmpty()) {
            return false;
        }
        StoredContent newest = reader().newest(first.get());
        boolean unchanged = !matches(newest, file)
                && reader().versions(first.get()).stream()
                        .anyMatch(version -> version.number() == newest.rotatedFrom() && matches(version, file));
        if (unchanged) {
            new ContentWriter<>(ContentKind.SECRET, tx)
                    .relabel(first.get(), file.getAnnotations().getLabelsMap());
        }
        return unchanged;
    }

    /** Returns {@link StoredContent#rotatedFrom} for content that a rollback restores. */
    long origin(SecretSpec restored) {
        return find(restored).stream()
                .flatMap(first -> reader().versions(first).stream())
                .filter(version -> matches(version, restored))
                .findFirst()
                .map(StoredContent::rotatedFrom)
                .orElse(0L);
    }

    /** A deploy ends a rotation, also if the file has the rotated content. */
    void mark(String versionId, long origin) {
        reader().version(versionId)
                .filter(version -> version.rotatedFrom() != origin)
                .ifPresent(version -> tx.update(ContentKind.SECRET.write().apply(version.withRotatedFrom(origin))));
    }

    private Optional<StoredContent> find(SecretSpec secret) {
        return reader().firstVersions()
                .named(secret.getAnnotations().getName())
                .filter(first -> members.includes(first.annotations()));
    }

    private static boolean matches(StoredContent version, SecretSpec file) {
        return version.data().equals(file.getData()) && version.templating().equals(file.getTemplating());
    }

    private ContentReader<?> reader() {
        return new ContentReader<>(ContentKind.SECRET, tx);
    }
}
