package org.skep.migration;

import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.control.MigrationObjects;
import org.skep.protocol.control.MigrationWrite;
import org.skep.protocol.reach.EngineQuery;

/** Builds the plan of a cut-over and runs all checks. Changes nothing. */
record MigrationPlanner(MigrationContext context, SwarmModeState source, int port, Findings findings) {

    MigrationPlan plan() {
        new SwarmModeChecks(source, findings).run();
        Map<String, Node> nodes = new NodeMatcher(context.control(), source, port, findings).match();
        NodeEngines engines = context.engines(
                new MigrationPlan(source, PlanBuilder.ids(nodes), Map.of(), MigrationObjects.getDefaultInstance()));
        engines.refuseStandaloneContainers(source.migratedNetworkNames(), findings);
        new AnonymousVolumeCheck(source, context.discardAnonymousVolumes(), findings).checkCutOver(engines);
        List<Cidr> routes = nodes.values().stream()
                .flatMap(node -> node.getDescription().getNetworking().getSubnetsList().stream())
                .flatMap(route -> Cidr.parse(route).stream())
                .toList();
        List<Cidr> taken = new ArrayList<>(routes);
        for (Network network : context.control().networks().list()) {
            taken.addAll(subnets(network));
            if (network.getSpec().getIngress()) {
                checkIngress(network, routes);
            }
        }
        MigrationPlan plan =
                new PlanBuilder(source, findings).build(nodes, engines.query(EngineQuery.Kind.VOLUMES), taken);
        new ContentCopier(context, source).check(findings);
        context.journals()
                .dryRun(
                        context.journal().withPlan(plan),
                        MigrationWrite.newBuilder()
                                .setCreate(plan.objects())
                                .addAllAssumedSecrets(names(source.secrets()))
                                .addAllAssumedConfigs(names(source.configs())))
                .forEach(findings::refuse);
        return plan;
    }

    /** A separate step, because registries may take seconds to respond, and swarm mode must not be paused meanwhile. */
    void checkImages(MigrationPlan plan) {
        ImageCheck images = new ImageCheck(context.control(), context.engines(plan), findings);
        for (SwarmModeService service : source.migratedServices()) {
            images.check(
                    service.name(),
                    text(service.spec(), "TaskTemplate.ContainerSpec.Image"),
                    source.expectedTasks(service) > 0);
        }
    }

    /** Skep's subnets become routes of the hosts, and the engine refuses networks that overlap them. */
    private void checkIngress(Network ingress, List<Cidr> routes) {
        List<Cidr> used = new ArrayList<>(routes);
        source.networks().forEach(network -> used.addAll(SwarmModeState.subnets(network)));
        for (Cidr subnet : subnets(ingress)) {
            used.stream()
                    .filter(subnet::overlaps)
                    .findFirst()
                    .ifPresent(other -> findings.refuse(
                            "Skep's ingress subnet " + subnet + " overlaps " + other
                                    + ", which swarm mode or a host uses",
                            "run \"network rm "
                                    + ingress.getSpec().getAnnotations().getName()
                                    + "\" and \"network create -d overlay --ingress --subnet SUBNET ingress\""));
        }
    }

    private static List<Cidr> subnets(Network network) {
        return Stream.of(network.getIpam(), network.getSpec().getIpam())
                .flatMap(ipam -> ipam.getConfigsList().stream())
                .flatMap(config -> Cidr.parse(config.getSubnet()).stream())
                .toList();
    }

    private static List<String> names(List<JsonValue> objects) {
        return objects.stream().map(object -> text(object, "Spec.Name")).toList();
    }
}
