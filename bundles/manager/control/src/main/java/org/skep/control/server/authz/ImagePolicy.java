package org.skep.control.server.authz;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.runtime.SwarmImageName;
import org.skep.control.Stacks;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.ImageOwner;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.extension.PluginResources;
import org.skep.protocol.extension.PluginValues;
import org.skep.rules.SpecsInUse;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Decides which images and registry logins a user who is limited to stacks may use. */
public record ImagePolicy(View view, StackScope scope) {
    private static final TableIndex<Service> BY_BUILT_NAME = SpecsInUse.index(ImagePolicy::builtNames);
    private static final TableIndex<Service> BY_REPOSITORY =
            SpecsInUse.index(service -> images(service).map(ImagePolicy::repository));

    /** Checks that the user may run the image, or read the image in a build. */
    public void checkRead(String image) {
        String repository = repository(image);
        boolean allowed = SwarmImageName.hasHost(image)
                ? isOwn(repository)
                        || (isUsed(repository, ownServices())
                                && owner(repository).isEmpty()
                                && longestOtherStack(repository) == 0)
                : isUsed(repository, ownServices())
                        || otherServices(BY_BUILT_NAME, repository)
                                .flatMap(ImagePolicy::builtNames)
                                .noneMatch(repository::equals);
        if (!allowed) {
            throw ControlErrors.notFound("image", image);
        }
    }

    public void checkStore(SwarmImageName image) {
        if (!isOwn(repository(image.toString()))) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    "cannot build " + image + ": the name is outside your stacks " + scope,
                    "rename the service, or set its image to " + SwarmImageName.HOST + "/STACK/NAME");
        }
    }

    /** A login reads all images of a registry, so a user may only keep the login that an unlimited user has set up. */
    public boolean mayUseLogin(String image) {
        return isUsed(repository(image), ownServices().filter(service -> usesLogin(service, image)));
    }

    void check(ServiceSpec service) {
        for (String image : images(service).toList()) {
            checkRead(image);
            if (usesLogin(service, image) && !mayUseLogin(image)) {
                throw scope.forbidden("use the swarm's registry login for " + ErrorValues.sanitize(image));
            }
        }
    }

    private static boolean usesLogin(ServiceSpec service, String image) {
        return !SwarmImageName.hasHost(image)
                && RegistryLogins.hasImage(
                        service.getTask().getContainer().getPullOptions().getRegistry(), image);
    }

    /**
     * A build names its image {@code STACK-SERVICE}, so the stacks {@code a} and {@code a-b} can use the same name.
     * So the name decides only for a repository that no build has stored.
     */
    private boolean isOwn(String repository) {
        StackScope own = new StackScope(
                scope.patterns().stream().map(ImagePolicy::asRepository).toList());
        return owner(repository)
                        .map(scope::includes)
                        .orElseGet(() -> longestStack(repository, own::includes) > longestOtherStack(repository))
                && (isUsed(repository, ownServices()) || !isUsed(repository, otherServices(BY_REPOSITORY, repository)));
    }

    private Optional<String> owner(String repository) {
        return view.pluginResources()
                .get(PluginResources.id(ImageOwner.BUNDLE, ImageOwner.TYPE.kind(), withoutHost(repository)))
                .map(resource -> PluginValues.decode(resource.getValue(), ImageOwner.class)
                        .stack());
    }

    private int longestOtherStack(String repository) {
        Set<String> others = new StackNamespace(view, scope)
                .otherStacks()
                .map(ImagePolicy::asRepository)
                .collect(Collectors.toSet());
        return longestStack(repository, others::contains);
    }

    /** Returns the length of the longest stack name with which the name of a stored image starts, or 0. */
    private static int longestStack(String repository, Predicate<String> isStack) {
        String name = withoutHost(repository) + "/";
        return IntStream.range(1, name.length())
                .filter(end -> "-/".indexOf(name.charAt(end)) >= 0 && isStack.test(name.substring(0, end)))
                .max()
                .orElse(0);
    }

    private static String asRepository(String stack) {
        return stack.toLowerCase(Locale.ROOT).replaceAll("[_-]{2,}", "-");
    }

    /** Returns the names under which a build leaves the service's image in a manager's engine. */
    private static Stream<String> builtNames(ServiceSpec service) {
        String image = service.getTask().getContainer().getImage();
        return SwarmImageName.hasHost(image)
                ? Stream.of(
                        withoutHost(repository(image)),
                        repository(service.getAnnotations().getLabelsOrDefault(Stacks.IMAGE_LABEL, "")))
                : Stream.empty();
    }

    private static boolean isUsed(String repository, Stream<ServiceSpec> services) {
        return services.flatMap(ImagePolicy::images)
                .map(ImagePolicy::repository)
                .anyMatch(repository::equals);
    }

    private static Stream<String> images(ServiceSpec service) {
        return Stream.concat(
                        Stream.of(service.getTask().getContainer().getImage()),
                        service.getTask().getPreStartList().stream().map(PreStartStep::getImage))
                .filter(image -> !image.isEmpty());
    }

    /** Removes the tag, the digest and the default registry. */
    private static String repository(String image) {
        return image.replaceFirst("(:[^/@]*)?(@.*)?$", "").replaceFirst("^((index\\.)?docker\\.io/)?(library/)?", "");
    }

    private static String withoutHost(String repository) {
        return repository.substring(repository.indexOf('/') + 1);
    }

    private Stream<ServiceSpec> ownServices() {
        return new StackNamespace(view, scope).ownSpecs();
    }

    /** Returns at least the other users' services that have the key. */
    private Stream<ServiceSpec> otherServices(TableIndex<Service> index, String key) {
        return SpecsInUse.required(view, view.services().by(index).get(key).toList())
                .filter(Predicate.not(new StackNamespace(view, scope)::isOwn));
    }
}
