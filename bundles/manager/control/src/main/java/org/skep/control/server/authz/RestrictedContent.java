package org.skep.control.server.authz;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.ContentReference;
import org.skep.control.server.content.StoredContent;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.Dependents;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;

/** Keeps the secrets and configs of restricted users away from services with host access. */
public final class RestrictedContent {
    private RestrictedContent() {}

    /**
     * Refuses new content that an unsuccessful release may still need. Marks the content of a restricted user, and any
     * operator's content that an earlier revision uses with host access.
     */
    static <T extends Message> T checkAndMark(
            HostAccessPolicy policy, Principal caller, ContentKind<T> kind, T object) {
        View view = policy.view();
        StoredContent content = kind.read().apply(object);
        String name = content.name().isEmpty() ? content.version().getName() : content.name();
        Predicate<ServiceSpec> usesContent = spec -> new ContentReader<>(kind, view).isUsedBy(spec, name);
        SpecsInUse.ofUnsuccessfulReleases(view)
                .filter(usesContent)
                .forEach(spec -> policy.findServiceAccess(spec)
                        .ifPresent(access -> caller.require(
                                Permission.HOST_ACCESS,
                                () -> "a rollback would give " + kind.noun() + " " + name + " to service "
                                        + spec.getAnnotations().getName() + ", which has " + access
                                        + ", so the change")));
        return policy.restrictsOperators()
                        || new Dependents(view)
                                .inHistory(Dependents.Target.ofContent(name))
                                .filter(usesContent)
                                .anyMatch(spec -> policy.findServiceAccess(spec).isPresent())
                ? kind.write().apply(content.withRestrictedAuthor(true))
                : object;
    }

    /**
     * Whether content that a rollback or a restore writes gets the mark. If no version has the content any more, the
     * author is unknown, and only its earlier use with host access shows that the content was approved.
     */
    public static boolean isRestoredWithMark(
            View view, ContentKind<?> kind, String name, ByteString data, List<ServiceSpec> restored) {
        ContentReader<?> contents = new ContentReader<>(kind, view);
        return contents.firstVersions().named(name).stream()
                .flatMap(first -> contents.versions(first).stream())
                .filter(version -> version.data().equals(data))
                .map(StoredContent::hasRestrictedAuthor)
                .reduce(Boolean::logicalAnd)
                .orElseGet(() -> hasRestrictedUsers(view)
                        && restored.stream()
                                .noneMatch(spec ->
                                        contents.isUsedBy(spec, name) && HostAccessPolicy.hasAnyAccess(view, spec)));
    }

    private static boolean hasRestrictedUsers(View view) {
        return view.cluster()
                .filter(cluster -> cluster.getSpec().getRestrictOperators()
                        || cluster.getAccess().getLimitedUsersCount() > 0)
                .isPresent();
    }

    /** Refuses a change that combines marked content with host access, also for an admin. */
    static void checkService(View view, ServiceSpec before, ServiceSpec after) {
        for (ContentKind<?> kind : ContentKind.ALL) {
            Set<String> kept =
                    kind.references(before).stream().map(ContentReference::id).collect(Collectors.toSet());
            for (ContentReference use : kind.references(after)) {
                boolean marked = new ContentReader<>(kind, view)
                        .version(use.id())
                        .filter(StoredContent::hasRestrictedAuthor)
                        .isPresent();
                if (marked
                        && (kept.contains(use.id())
                                ? HostAccessPolicy.hasMoreAccess(view, after, before)
                                : HostAccessPolicy.hasAnyAccess(view, after))) {
                    throw SkepException.state(
                            "RESTRICTED_CONTENT",
                            "service " + after.getAnnotations().getName() + " has host access, and cannot use "
                                    + kind.noun() + " " + use.name() + ", which a user without that access has written",
                            "as an admin, write content that you have checked with \"" + kind.noun() + " update\"");
                }
            }
        }
    }
}
