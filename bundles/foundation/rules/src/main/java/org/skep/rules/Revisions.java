package org.skep.rules;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.revision.ReleaseRecord;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackSpec;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * The revision history of services and stacks. It keeps the newest {@value #MAX_REVISIONS} specs, including the current
 * one.
 */
public final class Revisions {

    /** The requester of changes that the swarm makes automatically. */
    public static final Requester SWARM = Requester.getDefaultInstance();

    private static final String STACK_PREFIX = "stack/";
    public static final int MAX_REVISIONS = 20;

    /** Limits the history of one stack, whose configs may be large. */
    private static final long MAX_STACK_BYTES = 16 << 20;

    private Revisions() {}

    /**
     * Adds a service's spec as its newest revision.
     *
     * @param rollbackTo the revision that is restored; 0 if this is not a rollback
     * @return the service to store
     */
    public static Service record(Transaction tx, Service service, Requester requester, long rollbackTo) {
        long number = service.getRevision() + 1;
        add(
                tx,
                service.getId(),
                Revision.newBuilder()
                        .setServiceId(service.getId())
                        .setNumber(number)
                        .setSpec(service.getSpec())
                        .setBy(requester)
                        .setRollbackTo(rollbackTo));
        tx.delete(Kind.REVISION, id(service.getId(), number - MAX_REVISIONS));
        return service.toBuilder().setRevision(number).build();
    }

    /** Like {@link #record(Transaction, Service, Requester, long)}, for a stack. */
    public static void record(Transaction tx, String stack, StackSpec spec, Requester requester, long rollbackTo) {
        record(tx, stack, Revision.newBuilder().setStack(spec).setBy(requester).setRollbackTo(rollbackTo));
    }

    /** Adds the newest revision of a stack, and sets the revision's ID and number. */
    public static void record(Transaction tx, String stack, Revision.Builder revision) {
        long newest = of(tx, ofStack(stack)).stream()
                .findFirst()
                .map(Revision::getNumber)
                .orElse(0L);
        add(tx, ofStack(stack), revision.setNumber(newest + 1));
        trim(tx, of(tx, ofStack(stack)));
    }

    /** Deletes the oldest revisions beyond the limits, except the two newest and the target of a rollback. */
    private static void trim(Transaction tx, List<Revision> newestFirst) {
        Revision newest = newestFirst.get(0);
        long bytes = 0;
        for (Revision revision : newestFirst) {
            bytes += revision.getStack().getSerializedSize();
            long age = newest.getNumber() - revision.getNumber();
            if ((age >= MAX_REVISIONS || bytes > MAX_STACK_BYTES && age > 1)
                    && revision.getNumber() != newest.getRecord().getRevision()) {
                tx.delete(Kind.REVISION, revision.getId());
            }
        }
    }

    private static void add(Transaction tx, String ownerKey, Revision.Builder revision) {
        tx.create(revision.setId(id(ownerKey, revision.getNumber())).build());
    }

    /** Returns the owner key of a stack's revisions. For a service, the key is its ID. */
    public static String ofStack(String name) {
        return STACK_PREFIX + name;
    }

    /** Returns the revisions of all stacks, in no particular order. */
    public static List<Revision> ofAllStacks(View view) {
        return view.revisions().withIdPrefix(STACK_PREFIX).stream()
                .map(Revisions::withOriginalDate)
                .toList();
    }

    /** Returns the name of the stack that a revision belongs to. */
    public static String stackOf(Revision revision) {
        return stackOf(revision.getId());
    }

    public static String stackOf(String revisionId) {
        return revisionId.substring(STACK_PREFIX.length(), revisionId.lastIndexOf('.'));
    }

    /**
     * Returns the revisions of a service or stack, newest first.
     *
     * @param ownerKey a service ID, or the result of {@link #ofStack}
     */
    public static List<Revision> of(View view, String ownerKey) {
        return view.revisions().withIdPrefix(ownerKey + ".").stream()
                // The prefix of the stack "a" also matches the revisions of the stack "a.b".
                .filter(revision -> revision.getId().equals(id(ownerKey, revision.getNumber())))
                .sorted(Comparator.comparingLong(Revision::getNumber).reversed())
                .map(Revisions::withOriginalDate)
                .toList();
    }

    public static Optional<Revision> of(View view, String ownerKey, long number) {
        return view.revisions().get(id(ownerKey, number)).map(Revisions::withOriginalDate);
    }

    /**
     * Returns the number of the revision that a rollback to the specification restores; 0 if that revision has expired.
     * Labels, replicas and the versions of secrets and configs may have changed independently since.
     */
    public static long findOrigin(View view, Service service, ServiceSpec restored) {
        List<Revision> revisions = of(view, service.getId());
        Stream<Function<ServiceSpec, Object>> parts = Stream.of(
                spec -> spec,
                ServiceSpec::getTask,
                spec -> spec.getTask().toBuilder()
                        .setContainer(spec.getTask().getContainer().toBuilder()
                                .clearSecrets()
                                .clearConfigs())
                        .build());
        return parts.flatMap(part -> revisions.stream()
                        .filter(revision -> part.apply(revision.getSpec()).equals(part.apply(restored))))
                .mapToLong(Revision::getNumber)
                .findFirst()
                .orElse(0);
    }

    /**
     * Prepares a revision from a backup, so that the revision keeps its original date when the revision is created
     * again.
     */
    public static Revision restored(Revision revision) {
        Revision.Builder restored = revision.toBuilder()
                .setOriginallyCreatedAt(withOriginalDate(revision).getMeta().getCreatedAt());
        if (revision.getStack().getRollbackOnFailure()) {
            // Services that wait for their nodes or data after a restore must not cause a rollback.
            restored.getStackBuilder().clearRollbackOnFailure();
        }
        return restored.build();
    }

    private static Revision withOriginalDate(Revision revision) {
        if (!revision.hasOriginallyCreatedAt()) {
            return revision;
        }
        Revision.Builder dated = revision.toBuilder();
        dated.getMetaBuilder().setCreatedAt(revision.getOriginallyCreatedAt()).clearCreatedIndex();
        return dated.build();
    }

    /** Leaves the stack's newest release with nothing to roll back to, and frees the objects of its record. */
    public static void emptyRecord(Transaction tx, String stack) {
        of(tx, ofStack(stack)).stream()
                .filter(Revision::hasRecord)
                .map(revision -> tx.revisions().get(revision.getId()).orElseThrow())
                .forEach(stored -> tx.update(stored.toBuilder()
                        .setRecord(ReleaseRecord.getDefaultInstance())
                        .build()));
    }

    /** Deletes all revisions of a service or stack. */
    public static void forget(Transaction tx, String ownerKey) {
        of(tx, ownerKey).forEach(revision -> tx.delete(Kind.REVISION, revision.getId()));
    }

    public static String id(String ownerKey, long number) {
        return ownerKey + "." + number;
    }
}
