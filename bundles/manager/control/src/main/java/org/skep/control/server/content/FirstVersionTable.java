package org.skep.control.server.content;

import com.google.protobuf.Message;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.skep.store.Lookup;
import org.skep.store.Table;

/** A table of the secrets or configs that users see. It has only the first version of each, and no internal secrets. */
public record FirstVersionTable<T extends Message>(ContentKind<T> kind, Table<T> stored)
        implements Lookup<StoredContent> {

    /** @param id the ID of any version */
    @Override
    public Optional<StoredContent> get(String id) {
        return stored.get(id).flatMap(any -> visible(stored.get(StoredContent.firstVersionId(id))));
    }

    @Override
    public Optional<StoredContent> named(String name) {
        return visible(stored.named(name));
    }

    @Override
    public List<StoredContent> withIdPrefix(String prefix) {
        return visible(stored.withIdPrefix(prefix));
    }

    @Override
    public Collection<StoredContent> all() {
        return visible(stored.all());
    }

    @Override
    public int size() {
        return all().size();
    }

    private Optional<StoredContent> visible(Optional<T> object) {
        return object.map(kind.read()).filter(FirstVersionTable::isVisible);
    }

    private List<StoredContent> visible(Collection<T> objects) {
        return objects.stream()
                .map(kind.read())
                .filter(FirstVersionTable::isVisible)
                .toList();
    }

    /** Only later versions set the {@code first} field, which holds the ID of the first version. */
    public static boolean isVisible(StoredContent content) {
        return !content.internal() && content.version().getFirst().isEmpty();
    }
}
