package org.skep.daemon;

/**
 * The setting {@code reboot-command} of this host. The launcher registers the setting as a service.
 *
 * @param line a command for {@code sh -c}, which may contain a credential
 */
public record RebootCommand(String line) {

    @Override
    public String toString() {
        return "RebootCommand[]";
    }
}
