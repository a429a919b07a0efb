package org.skep.control.server.content.write;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.ContentValidator;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.service.PluginSecrets;
import org.skep.control.server.validation.SpecLimits;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.control.RelabelRequest;
import org.skep.protocol.control.UpdateContentRequest;
import org.skep.rpc.ProposedId;
import org.skep.rules.ReplacedContents;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;

/** Implements the operations that secrets and configs share. */
public record ContentOperations<T extends Message, S>(
        ContentKind<T> kind, Function<S, T> fromSpec, ManagerStore store, Optional<PluginSecrets> plugins) {

    public static ContentOperations<Secret, SecretSpec> secrets(ManagerStore store) {
        return secrets(store, Optional.empty());
    }

    static ContentOperations<Secret, SecretSpec> secrets(ManagerStore store, Optional<PluginSecrets> plugins) {
        return new ContentOperations<>(
                ContentKind.SECRET,
                spec -> {
                    if (spec.hasDriver()) {
                        throw ControlErrors.notSupported("a secret driver", "");
                    }
                    return Secret.newBuilder().setSpec(spec).build();
                },
                store,
                plugins);
    }

    public static ContentOperations<Config, ConfigSpec> configs(ManagerStore store) {
        return new ContentOperations<>(
                ContentKind.CONFIG, spec -> Config.newBuilder().setSpec(spec).build(), store, Optional.empty());
    }

    public List<T> list() {
        return contents().list();
    }

    public T get(String reference) {
        ContentReader<T> contents = contents();
        return contents.toUserView(contents.find(reference));
    }

    public List<Content> history(String reference) {
        ContentReader<T> contents = contents();
        return contents.history(contents.find(reference));
    }

    private ContentReader<T> contents() {
        return new ContentReader<>(kind, store.view());
    }

    public T create(S spec) {
        StoredContent content = kind.read().apply(fromSpec.apply(spec));
        ContentValidator.check(kind, content.annotations(), content.data(), content.templating());
        String id = ProposedId.orRandom();
        StoredContent created = store.update(tx ->
                new ContentWriter<>(kind, tx).create(id, content.annotations(), content.data(), content.templating()));
        ContentReader<T> local = new ContentReader<>(kind, store.localView());
        return local.toUserView(local.version(created.id()).orElse(created));
    }

    public ContentUpdate update(UpdateContentRequest request) {
        plugins.ifPresent(secrets -> {
            store.requireLeader();
            ContentReader<T> contents = contents();
            StoredContent first = contents.find(request.getId());
            ByteString data = request.hasRollbackTo()
                    ? target(contents, first, request.getRollbackTo()).data()
                    : request.getData();
            secrets.checkContent(store.localView(), List.of(), Map.of(first.name(), data));
        });
        return store.update(tx -> {
            ContentWriter<T> writer = new ContentWriter<>(kind, tx);
            StoredContent firstVersion = writer.contents().find(request.getId());
            StoredContent newest = writer.contents().newest(firstVersion);
            // The "after" field is the newest version number that the caller has seen.
            if (newest.number() != request.getAfter()) {
                throw ControlErrors.outOfSequence(kind.noun(), firstVersion.name());
            }
            StoredContent next;
            if (request.hasRollbackTo()) {
                StoredContent target = target(writer.contents(), firstVersion, request.getRollbackTo());
                next = writer.update(firstVersion, target, target.number());
            } else {
                ContentValidator.checkData(kind, firstVersion.name(), request.getData(), newest.templating());
                next = writer.update(
                        firstVersion,
                        newest.withData(request.getData()).withRestrictedAuthor(false),
                        /* rollbackTo= */ 0);
            }
            if (kind.equals(ContentKind.SECRET) && next.number() > newest.number()) {
                StoredContent written = writer.contents().newest(firstVersion);
                tx.update(kind.write()
                        .apply(written.withVersion(new ReplacedContents(firstVersion.id(), written.version())
                                .record(newest.data(), written.data()))));
            }
            ContentUpdate.Builder result = writer.updateServices(
                    firstVersion, request.getBy(), all -> true, all -> true, request.hasRollbackTo());
            writer.pruneVersions(firstVersion);
            return result.setNumber(next.number()).build();
        });
    }

    public void relabel(RelabelRequest request) {
        store.update(tx -> {
            ContentWriter<T> writer = new ContentWriter<>(kind, tx);
            StoredContent firstVersion = writer.contents().find(request.getId());
            if (firstVersion.meta().getVersion().getIndex()
                    != request.getVersion().getIndex()) {
                throw ControlErrors.outOfSequence(kind.noun(), firstVersion.name());
            }
            SpecLimits.checkLabels(kind.noun(), request.getLabelsMap());
            ByteString currentData = writer.contents().newest(firstVersion).data();
            if (!request.getData().isEmpty() && !request.getData().equals(currentData)) {
                throw SkepException.user(
                        "CONTENT_DIFFERS",
                        kind.noun() + " " + firstVersion.name()
                                + " has different content, and only updates to Labels are allowed",
                        "\"" + kind.noun() + " update\" in Skep changes the content");
            }
            writer.relabel(firstVersion, request.getLabelsMap());
            return null;
        });
    }

    /**
     * Returns the version to roll back to.
     *
     * @param number the version number; 0 for the previous version
     */
    private StoredContent target(ContentReader<T> contents, StoredContent firstVersion, long number) {
        List<StoredContent> versions = contents.versions(firstVersion);
        if (number == 0 && versions.size() == 1) {
            throw SkepException.state(
                    "NO_SUCH_VERSION", kind.noun() + " " + firstVersion.name() + " has no version to roll back to", "");
        }
        return number == 0
                ? versions.get(1)
                : versions.stream()
                        .filter(version -> version.number() == number)
                        .findFirst()
                        .orElseThrow(() -> SkepException.user(
                                "NO_SUCH_VERSION",
                                kind.noun() + " " + firstVersion.name() + " has no version "
                                        + Long.toUnsignedString(number),
                                "\"" + kind.noun() + " history " + firstVersion.name()
                                        + "\" lists the available versions"));
    }

    public void remove(String reference) {
        plugins.ifPresent(secrets -> {
            store.requireLeader();
            View view = store.localView();
            secrets.checkUnused(
                    view, List.of(contents().find(reference).name()), services -> SpecsInUse.required(view, services));
        });
        store.update(tx -> {
            ContentWriter<T> writer = new ContentWriter<>(kind, tx);
            writer.remove(writer.contents().find(reference));
            return null;
        });
    }
}
