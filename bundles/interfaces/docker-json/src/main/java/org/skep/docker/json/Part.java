package org.skep.docker.json;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;

/**
 * A nested message of a service spec, of type {@code M} with the builder type {@code B}.
 *
 * @param path the message's path in Docker API JSON
 * @param present tests whether a spec has the message
 * @param begin initializes the message before its fields are read
 */
public record Part<M, B>(
        String path,
        Predicate<ServiceSpec> present,
        Function<ServiceSpec, M> message,
        Function<ServiceSpec.Builder, B> builder,
        Consumer<ServiceSpec.Builder> begin) {

    public static final Part<ServiceSpec, ServiceSpec.Builder> SERVICE =
            always("", Function.identity(), Function.identity());
    public static final Part<TaskSpec, TaskSpec.Builder> TASK =
            always("TaskTemplate", ServiceSpec::getTask, ServiceSpec.Builder::getTaskBuilder);
    public static final Part<ContainerSpec, ContainerSpec.Builder> CONTAINER = always(
            "TaskTemplate.ContainerSpec",
            spec -> spec.getTask().getContainer(),
            spec -> spec.getTaskBuilder().getContainerBuilder());

    /** Returns a nested message that every spec has. */
    static <M, B> Part<M, B> always(
            String path, Function<ServiceSpec, M> message, Function<ServiceSpec.Builder, B> builder) {
        return new Part<>(path, spec -> true, message, builder, spec -> {});
    }

    /** Returns the same message at another JSON path. */
    Part<M, B> shownAt(String otherPath) {
        return new Part<>(otherPath, present, message, builder, begin);
    }

    /** Declares a field for which empty, zero and false mean unset. */
    public <T> Field<T> field(String name, Form<T> form, Function<M, T> get, BiConsumer<B, T> set) {
        return field(name, form, get, set, spec -> !Tree.isEmpty(get.apply(spec)));
    }

    /**
     * Declares a field.
     *
     * @param name the name in Docker API JSON, or empty if it has none
     * @param given tests whether the message has a value for the field
     */
    public <T> Field<T> field(String name, Form<T> form, Function<M, T> get, BiConsumer<B, T> set, Predicate<M> given) {
        return new Field<>(
                this,
                name,
                form,
                message.andThen(get),
                (spec, value) -> set.accept(builder.apply(spec), value),
                spec -> given.test(message.apply(spec)),
                false);
    }
}
