package org.skep.control.server.authz;

import com.google.protobuf.Message;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.skep.api.SkepException;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.ContentReference;
import org.skep.control.server.content.StoredContent;
import org.skep.protocol.ServiceSpec;
import org.skep.store.Dependents;
import org.skep.store.SpecsInUse;
import org.skep.store.View;

/** Ensures that no rollback gives a service with host access the secrets and configs of a user without that access. */
public final class RestrictedContent {
    private RestrictedContent() {}

    /** Refuses new content that an unsuccessful release may still need, and marks content that an earlier revision uses. */
    static <T extends Message> T checkAndMark(
            HostAccessPolicy policy, Principal caller, ContentKind<T> kind, T object) {
        View view = policy.view();
        StoredContent content = kind.read().apply(object);
        String name = content.name().isEmpty() ? content.version().getName() : content.name();
        Predicate<ServiceSpec> usesContent = spec -> new ContentReader<>(kind, view).isUsedBy(spec, name);
        SpecsInUse.ofUnsuccessfulReleases(view).filter(usesContent).forEach(spec -> policy.findServiceAccess(spec)
                .ifPresent(access -> caller.require(
                        Permission.HOST_ACCESS,
                        () -> "a rollback would give " + kind.noun() + " " + name + " to service "
                                + spec.getAnnotations().getName() + ", which has " + access
                                + ", so the change")));
        return new Dependents(view)
                        .inHistory(Dependents.Target.ofContent(name))
                        .filter(usesContent)
                        .anyMatch(spec -> policy.findServiceAccess(spec).isPresent())
                ? kind.write().apply(content.withRestrictedAuthor())
                : object;
    }

    /**
     * @param restored has the IDs of the versions that its tasks would get
     * @param restoresContent whether the rollback writes the earlier content of a secret or config, by noun and name
     */
    public static void checkRollback(
            View view, ServiceSpec current, ServiceSpec restored, BiPredicate<String, String> restoresContent) {
        for (ContentKind<?> kind : ContentKind.ALL) {
            for (ContentReference use : kind.references(restored)) {
                boolean marked = new ContentReader<>(kind, view)
                        .version(use.id())
                        .filter(content -> content.version().getRestrictedAuthor())
                        .isPresent();
                if (marked
                        && !restoresContent.test(kind.noun(), use.name())
                        && HostAccessPolicy.hasMoreAccess(view, restored, current)) {
                    throw SkepException.state(
                            "RESTRICTED_CONTENT",
                            "cannot restore the host access of service "
                                    + restored.getAnnotations().getName() + ": a user without that access has changed "
                                    + kind.noun() + " " + use.name(),
                            "replace the content with \"" + kind.noun() + " update\", or deploy the service again");
                }
            }
        }
    }
}
