package org.skep.control.server.authz;

import io.grpc.MethodDescriptor;
import org.skep.control.access.Permission;

/** The permission that each method of the Control API needs. */
final class MethodPermissions {

    private MethodPermissions() {}

    /**
     * Returns the permission for a method. A method that is not listed requires an admin, unless the method is declared
     * free of side effects.
     */
    static Permission of(MethodDescriptor<?, ?> method) {
        return switch (method.getBareMethodName()) {
            case "ReadLogs" -> Permission.READ;
            case "CreateService",
                    "UpdateService",
                    "RollbackService",
                    "RemoveService",
                    "DeployStack",
                    "RollbackStack",
                    "RemoveStack" -> Permission.MANAGE_SERVICES;
            case "CreateNetwork", "RemoveNetwork" -> Permission.MANAGE_NETWORKS;
            case "CreateVolume", "UpdateVolume", "MoveVolume", "RemoveVolume", "FindVolumeCopies" ->
                Permission.MANAGE_VOLUMES;
            case "CreateSecret",
                    "UpdateSecret",
                    "RelabelSecret",
                    "RemoveSecret",
                    "CreateConfig",
                    "UpdateConfig",
                    "RelabelConfig",
                    "RemoveConfig" -> Permission.MANAGE_SECRETS;
            case "Login", "Logout" -> Permission.USE_REGISTRIES;
            case "SetVolumeBackupPolicy", "BackUpVolume", "RestoreVolume", "CancelVolumeBackup" ->
                Permission.MANAGE_VOLUMES;
            case "Exec" -> Permission.EXEC;
            case "UpdateNode", "RemoveNode" -> Permission.MANAGE_NODES;
            case "CommitPluginTransaction" -> Permission.MANAGE_SERVICES;
            case "CreatePlugin", "UpdatePlugin", "RemovePlugin", "SetPluginSettings" -> Permission.MANAGE_PLUGINS;
            case "PurgePlugin" -> Permission.MANAGE_PLUGINS;
            case "ChangeUser" -> Permission.MANAGE_USERS;
            // This method only reads, but its response contains all secrets.
            case "ListObjects" -> Permission.MANAGE_SWARM;
            // These methods only read, but their responses describe the hosts outside the swarm's tasks.
            case "GetMigration", "QueryEngines" -> Permission.MANAGE_SWARM;
            default -> method.isSafe() ? Permission.READ : Permission.MANAGE_SWARM;
        };
    }
}
