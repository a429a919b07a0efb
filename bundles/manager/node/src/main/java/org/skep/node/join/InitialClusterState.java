package org.skep.node.join;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.network.PredefinedNetworks;
import org.skep.control.SwarmLifecycle;
import org.skep.node.state.NodeRecord;
import org.skep.pki.NodeKeys;
import org.skep.pki.UnlockKey;
import org.skep.protocol.Annotations;
import org.skep.protocol.Certificate;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterDefaults;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.ManagerStatus;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.rules.IngressNetwork;

/**
 * The objects of a new swarm: the cluster, the first node, the predefined networks and the ingress network.
 *
 * @param initOptions the options of {@code swarm init}
 * @param keys the root CA and the first node's certificate
 * @param unlockKey empty unless autolock is enabled
 */
public record InitialClusterState(
        NodeRecord self,
        String hostname,
        SwarmLifecycle.Creation initOptions,
        NodeKeys.Founded keys,
        Optional<UnlockKey> unlockKey) {

    private static final int DEFAULT_VXLAN_PORT = 4789;
    private static final int DEFAULT_SUBNET_SIZE = 24;
    private static final String DEFAULT_ADDRESS_POOL = "10.0.0.0/8";

    List<Message> objects() {
        List<Message> objects = new ArrayList<>();
        objects.add(cluster());
        objects.add(manager(self, hostname, initOptions.availability(), keys.certificate()));
        PredefinedNetworks.NAMES.forEach(name -> objects.add(predefinedNetwork(name)));
        objects.add(IngressNetwork.create());
        return objects;
    }

    /**
     * Returns the cluster object. {@code ingressGiven} records that the default ingress network was created, and {@code
     * FeatureLevel.KNOWN} is the feature level of this version.
     */
    private Cluster cluster() {
        return Cluster.newBuilder()
                .setId(self.clusterId())
                .setSpec(spec())
                .setRootCa(keys.root())
                .setSubnetSize(initOptions.subnetSize() == 0 ? DEFAULT_SUBNET_SIZE : initOptions.subnetSize())
                .setVXLANUDPPort(initOptions.dataPathPort() == 0 ? DEFAULT_VXLAN_PORT : initOptions.dataPathPort())
                .addAllDefaultAddressPool(
                        initOptions.addressPools().isEmpty()
                                ? List.of(DEFAULT_ADDRESS_POOL)
                                : initOptions.addressPools())
                .addAllUnlockKeys(UnlockKey.replaced(List.of(), unlockKey))
                .setIngressGiven(true)
                .setFeatureLevel(FeatureLevel.KNOWN)
                .build();
    }

    /** An existing swarm without the setting has unrestricted operators, so this default is not in ClusterDefaults. */
    private ClusterSpec spec() {
        return ClusterSpec.newBuilder()
                .setRestrictOperators(true)
                .mergeFrom(ClusterDefaults.fill(initOptions.spec()))
                .build();
    }

    /** Returns the first manager's node object. */
    public static Node manager(
            NodeRecord self, String hostname, NodeSpec.Availability availability, Certificate certificate) {
        return Node.newBuilder()
                .setId(self.nodeId())
                .setSpec(NodeSpec.newBuilder()
                        .setDesiredRole(NodeRole.NODE_ROLE_MANAGER)
                        .setMembership(NodeSpec.Membership.ACCEPTED)
                        .setAvailability(availability))
                .setRole(NodeRole.NODE_ROLE_MANAGER)
                .setCertificate(certificate)
                .setDescription(NodeDescription.newBuilder().setHostname(hostname))
                .setStatus(NodeStatus.newBuilder()
                        .setAddr(self.addresses().advertise().host()))
                .setManagerStatus(ManagerStatus.newBuilder()
                        .setAddr(self.addresses().advertise().toString()))
                .build();
    }

    private static Network predefinedNetwork(String name) {
        Driver driver = Driver.newBuilder().setName(name).build();
        return Network.newBuilder()
                .setId(Ids.random())
                .setSpec(NetworkSpec.newBuilder()
                        .setAnnotations(
                                Annotations.newBuilder().setName(name).putLabels(PredefinedNetworks.LABEL, "true"))
                        .setDriverConfig(driver))
                .setDriverState(driver)
                .setIsolation(
                        name.equals(PredefinedNetworks.HOST)
                                ? Network.Isolation.HOST_ACCESS
                                : Network.Isolation.ISOLATED)
                .build();
    }
}
