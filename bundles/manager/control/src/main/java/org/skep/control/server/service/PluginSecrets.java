package org.skep.control.server.service;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.SecretReferences;
import org.skep.api.swarm.SecretReferences.Use;
import org.skep.api.swarm.SecretValue;
import org.skep.control.Stacks;
import org.skep.control.plugin.PluginServices;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;

/** Protects the secrets that plug-ins read. Do not call this class inside a store transaction. */
public record PluginSecrets(PluginServices<SecretReferences> plugins) {
    private static final String UNUSABLE = "SECRET_UNUSABLE";

    /** Returns the specifications that remain of some services. */
    public interface Specs extends Function<Collection<Service>, Stream<ServiceSpec>> {}

    /** Returns the users of each of the secrets. */
    public Map<String, List<String>> users(View view, Collection<String> secrets, Specs specs) {
        return plugins.all().stream()
                .flatMap(plugin ->
                        plugin
                                .start(references ->
                                        usesOf(references, view, secrets, specs).toList())
                                .getOrCancel()
                                .stream())
                .collect(Collectors.groupingBy(Use::secret, Collectors.mapping(Use::user, Collectors.toList())));
    }

    /** @throws SkepException {@code IN_USE} */
    public void checkUnused(View view, List<String> secrets, Specs specs) {
        Map<String, List<String>> users = secrets.isEmpty() ? Map.of() : users(view, secrets, specs);
        for (String secret : secrets) {
            InUseCheck.checkUsers(
                    "secret",
                    secret,
                    users.getOrDefault(secret, List.of()).stream().distinct().toList());
        }
    }

    /** @param specs the services that the same change writes, whose old uses end if they still use the secret */
    public void checkContent(View view, List<ServiceSpec> specs, Map<String, ByteString> written) {
        Set<String> names =
                specs.stream().map(spec -> spec.getAnnotations().getName()).collect(Collectors.toSet());
        written.forEach((secret, content) -> {
            if (!stored(view, secret).equals(Optional.of(content))) {
                call(references -> {
                    boolean stillUsed =
                            uses(references, specs).anyMatch(use -> use.secret().equalsIgnoreCase(secret));
                    Specs remaining = services -> Stream.concat(
                            specs.stream(),
                            SpecsInUse.required(view, services)
                                    .filter(spec -> !stillUsed
                                            || !names.contains(
                                                    spec.getAnnotations().getName())));
                    usesOf(references, view, List.of(secret), remaining).forEach(use -> check(use, content));
                });
            }
        });
    }

    /** The objects that a rollback or a restore writes, and a warning for each secret whose old content no longer works. */
    public record Restorable(StackSpec stack, List<StackChange> warnings) {}

    /** Omits old content that no longer works, such as an expired certificate, unless the secret has no other content. */
    public Restorable withoutUnusableContent(View view, StackSpec stack) {
        StackSpec.Builder usable = stack.toBuilder().clearSecrets();
        List<StackChange> warnings = new ArrayList<>();
        for (SecretSpec secret : stack.getSecretsList()) {
            String name = secret.getAnnotations().getName();
            boolean keepsCurrent = false;
            try {
                checkContent(view, stack.getServicesList(), Map.of(name, secret.getData()));
            } catch (SkepException e) {
                keepsCurrent = e.code().equals(UNUSABLE) && stored(view, name).isPresent();
                warnings.add(StackChange.newBuilder()
                        .setNoun("secret")
                        .setName(name)
                        .setWarning("secret " + name
                                + (keepsCurrent ? " keeps its current content: " : " is restored, but ")
                                + e.getMessage())
                        .build());
            }
            if (!keepsCurrent) {
                usable.addSecrets(secret);
            }
        }
        return new Restorable(usable.build(), warnings);
    }

    /** @param written the secrets that the same change creates or updates, whose content is checked separately */
    public void checkNewReferences(View view, List<ServiceSpec> specs, Map<String, ByteString> written) {
        Function<String, Optional<ByteString>> content =
                name -> Optional.ofNullable(written.get(name)).or(() -> stored(view, name));
        for (ServiceSpec spec : specs) {
            List<ServiceSpec> before = view
                    .services()
                    .named(spec.getAnnotations().getName())
                    .stream()
                    .flatMap(SpecsInUse::required)
                    .toList();
            if (options(spec).isEmpty()
                    || before.stream().map(PluginSecrets::options).anyMatch(options(spec)::equals)) {
                continue;
            }
            call(references -> {
                Set<List<String>> known = uses(references, before)
                        .map(use -> List.of(use.secret(), use.user()))
                        .collect(Collectors.toSet());
                uses(references, List.of(spec))
                        .filter(use -> !written.containsKey(use.secret())
                                || stored(view, use.secret()).equals(content.apply(use.secret())))
                        .filter(use -> !known.contains(List.of(use.secret(), use.user())))
                        .forEach(use ->
                                check(use, content.apply(use.secret()).orElseThrow(() -> missing(use, spec, content))));
            });
        }
    }

    /** Runs a call for a rollback, which a faulty plug-in must not block. Returns empty after such a fault. */
    public static <T> Optional<T> unlessFaulty(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (SkepException e) {
            if (!e.code().equals("PLUGIN_FAILED")) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private void call(Consumer<SecretReferences> check) {
        plugins.all()
                .forEach(plugin -> plugin.start(references -> {
                            check.accept(references);
                            return references;
                        })
                        .getOrCancel());
    }

    private static Stream<Use> usesOf(SecretReferences references, View view, Collection<String> secrets, Specs specs) {
        List<Optional<Set<String>>> names =
                secrets.stream().map(references::findServices).toList();
        Collection<Service> services = names.contains(Optional.empty())
                ? view.services().all()
                : names.stream()
                        .flatMap(found -> found.orElseThrow().stream())
                        .distinct()
                        .sorted()
                        .flatMap(name -> view.services().named(name).stream())
                        .toList();
        return Stream.concat(
                        references.ofResources().stream(),
                        uses(references, specs.apply(services).toList()))
                // The store ignores the case of names.
                .flatMap(use -> secrets.stream()
                        .filter(use.secret()::equalsIgnoreCase)
                        .map(name -> new Use(name, use.user(), use.problem())));
    }

    private static Stream<Use> uses(SecretReferences references, List<ServiceSpec> specs) {
        return specs.stream().flatMap(spec -> references.ofService(new SpecDefinition(spec)).stream());
    }

    private static Map<String, String> options(ServiceSpec spec) {
        Map<String, String> labels = new HashMap<>(spec.getAnnotations().getLabelsMap());
        labels.keySet().removeIf(label -> !label.startsWith(LimitedOptions.LABEL_PREFIX));
        return labels;
    }

    private static Optional<ByteString> stored(View view, String name) {
        ContentReader<?> secrets = new ContentReader<>(ContentKind.SECRET, view);
        return secrets.firstVersions()
                .named(name)
                .map(first -> secrets.newest(first).data());
    }

    private static void check(Use use, ByteString content) {
        use.problem().apply(new SecretValue(content.toStringUtf8())).ifPresent(problem -> {
            throw SkepException.user(
                    UNUSABLE,
                    use.user() + " cannot use secret " + use.secret() + ": " + problem,
                    "nothing has changed; correct the content of the secret");
        });
    }

    private static SkepException missing(Use use, ServiceSpec spec, Function<String, Optional<ByteString>> content) {
        String inStack = Stacks.nameOf(spec.getAnnotations()) + "_" + use.secret();
        return SkepException.state(
                ErrorCodes.NOT_FOUND,
                use.user() + ": no such secret: " + use.secret(),
                content.apply(inStack).isPresent()
                        ? "use the full name, " + inStack
                        : "create the secret first; see \"secret ls\"");
    }
}
