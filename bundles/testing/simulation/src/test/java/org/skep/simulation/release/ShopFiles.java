package org.skep.simulation.release;

import com.google.protobuf.ByteString;
import java.util.Locale;
import org.skep.backups.SampleServices;
import org.skep.control.Stacks;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.CheckedUpdates;

/** Converts the model's facts to the specifications of the stack {@code shop}. */
final class ShopFiles {
    static final String STACK = "shop";
    static final String WEB = "shop_web";
    static final String HOST = "shop.test";
    static final String ADMIN_SCRIPT = "script of the admin";

    private ShopFiles() {}

    /** Returns the name of the service, the secret or the config. */
    static String name(Key key) {
        return "shop_" + key.name().toLowerCase(Locale.ROOT);
    }

    static Annotations inStack(String name) {
        return Annotations.newBuilder()
                .setName(name)
                .putLabels(Stacks.LABEL, STACK)
                .build();
    }

    static SecretSpec secret(String name, String content) {
        return SecretSpec.newBuilder()
                .setAnnotations(inStack(name))
                .setData(ByteString.copyFromUtf8(content))
                .build();
    }

    static StackSpec.Builder stack(Facts files) {
        StackSpec.Builder stack = StackSpec.newBuilder().addServices(web(files));
        stack.addSecrets(secret(name(Key.SECRET), files.get(Key.SECRET)));
        stack.addConfigsBuilder()
                .setAnnotations(inStack(name(Key.CONFIG)))
                .setData(ByteString.copyFromUtf8(files.get(Key.CONFIG)));
        stack.addConfigsBuilder().setAnnotations(inStack("shop_job")).setData(ByteString.copyFromUtf8(ADMIN_SCRIPT));
        if (files.has(Key.API)) {
            stack.addServices(service(name(Key.API), files.get(Key.API)));
        }
        if (files.has(Key.AGENT)) {
            ServiceSpec.Builder agent = service(name(Key.AGENT), files.get(Key.AGENT));
            ContainerSpec.Builder container = agent.getTaskBuilder().getContainerBuilder();
            container.addMountsBuilder().setType(Mount.Type.BIND).setSource("/").setTarget("/host");
            container.addConfigsBuilder().setConfigName("shop_job");
            stack.addServices(agent);
        }
        return stack;
    }

    static ServiceSpec.Builder service(String name, String image) {
        return SampleServices.service(name, "app:" + image)
                .setAnnotations(inStack(name))
                .setUpdate(ServiceDefaults.UPDATE.toBuilder().setOrder(UpdateConfig.UpdateOrder.START_FIRST));
    }

    private static ServiceSpec.Builder web(Facts files) {
        ServiceSpec.Builder web = service(WEB, "");
        web.getReplicatedBuilder().setReplicas(2);
        setRoutes(web, files);
        web.getTaskBuilder().getContainerBuilder().addSecretsBuilder().setSecretName(name(Key.SECRET));
        web.getTaskBuilder().getContainerBuilder().addConfigsBuilder().setConfigName(name(Key.CONFIG));
        setImage(web, files.get(Key.IMAGE));
        if (files.has(Key.CANARY)) {
            web.getAnnotationsBuilder().putLabels(CheckedUpdates.CANARY_LABEL, "1");
        }
        if (files.has(Key.ROLLS_BACK)) {
            web.getUpdateBuilder().setFailureAction(UpdateConfig.FailureAction.ROLLBACK);
        }
        return web;
    }

    /** Some images also have a pre-start step, or require the external secret {@code shop_token}. */
    static void setImage(ServiceSpec.Builder web, String image) {
        ContainerSpec.Builder container = web.getTaskBuilder().clearPreStart().getContainerBuilder();
        container.setImage("app:" + image).clearCommand().addCommand(String.valueOf(!image.startsWith("crash")));
        if (image.contains("step")) {
            web.getTaskBuilder().addPreStartBuilder().addCommand(String.valueOf(!image.startsWith("badstep")));
        }
        if (container.getSecretsCount() > 1) {
            container.removeSecrets(1);
        }
        if (image.contains("token")) {
            container.addSecretsBuilder().setSecretName("shop_token");
        }
    }

    static void setRoutes(ServiceSpec.Builder web, Facts facts) {
        String site = HOST + ":80" + (facts.has(Key.AUTH) ? ",auth=secret:" + facts.get(Key.AUTH) : "");
        String admin =
                facts.has(Key.ADMIN_AUTH) ? " " + HOST + "/admin:80,auth=secret:" + facts.get(Key.ADMIN_AUTH) : "";
        web.getAnnotationsBuilder().putLabels("skep.route", site + admin);
    }
}
