package org.skep.control.server.content;

import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Function;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.control.ConfigList;
import org.skep.protocol.control.ContentList;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.Done;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.Reference;
import org.skep.protocol.control.RelabelRequest;
import org.skep.protocol.control.SecretList;
import org.skep.protocol.control.UpdateContentRequest;

/**
 * The gRPC methods of secrets or of configs, which differ only in their names and message types.
 *
 * @param <L> one chunk of a list
 */
public record ContentMethods<T, S, L>(
        MethodDescriptor<ListRequest, L> list,
        MethodDescriptor<Reference, T> get,
        MethodDescriptor<S, T> create,
        MethodDescriptor<Reference, Done> remove,
        MethodDescriptor<UpdateContentRequest, ContentUpdate> update,
        MethodDescriptor<RelabelRequest, Done> relabel,
        MethodDescriptor<Reference, ContentList> history,
        Function<T, String> id,
        Function<L, List<T>> fromChunk,
        Function<List<T>, L> toChunk) {

    public static final ContentMethods<Secret, SecretSpec, SecretList> SECRETS = new ContentMethods<>(
            ControlGrpc.getListSecretsMethod(),
            ControlGrpc.getGetSecretMethod(),
            ControlGrpc.getCreateSecretMethod(),
            ControlGrpc.getRemoveSecretMethod(),
            ControlGrpc.getUpdateSecretMethod(),
            ControlGrpc.getRelabelSecretMethod(),
            ControlGrpc.getGetSecretHistoryMethod(),
            Secret::getId,
            SecretList::getSecretsList,
            objects -> SecretList.newBuilder().addAllSecrets(objects).build());

    public static final ContentMethods<Config, ConfigSpec, ConfigList> CONFIGS = new ContentMethods<>(
            ControlGrpc.getListConfigsMethod(),
            ControlGrpc.getGetConfigMethod(),
            ControlGrpc.getCreateConfigMethod(),
            ControlGrpc.getRemoveConfigMethod(),
            ControlGrpc.getUpdateConfigMethod(),
            ControlGrpc.getRelabelConfigMethod(),
            ControlGrpc.getGetConfigHistoryMethod(),
            Config::getId,
            ConfigList::getConfigsList,
            objects -> ConfigList.newBuilder().addAllConfigs(objects).build());
}
