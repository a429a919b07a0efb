package org.skep.overlay.firewall;

import org.skep.api.SkepException;
import org.skep.overlay.routing.PolicyRouting;

/**
 * The iptables rules that mark a packet if no socket listens at the packet's destination. Skep's nftables rules test
 * that mark, because the kernel of WSL 2 lacks the nftables expression {@code socket}. Without the iptables rules, each
 * destination appears to have a listener.
 *
 * @param table the iptables table, whose priority determines which nftables chains see the mark
 * @param selector the iptables matches for the packets to test, in the form that {@code iptables -S} prints
 */
public record SocketMatch(String table, String selector) {

    /** The nftables match for a packet without a listener. */
    public static final String NO_LISTENER = "meta mark & " + PolicyRouting.MARK + " != 0";

    static final String CHAIN = "SKEP-SOCKET";

    /** Returns the input for {@code iptables-restore --noflush} that adds the chain and the jump to the chain. */
    public String addScript() {
        return script(/* addJump= */ true);
    }

    String script(boolean addJump) {
        // Despite its name, --nowildcard includes the sockets that listen on all addresses.
        return """
                *%1$s
                :%2$s - [0:0]
                -A %2$s -m socket --nowildcard -j RETURN
                -A %2$s -j MARK --or-mark %3$s
                %4$sCOMMIT
                """.formatted(table, CHAIN, PolicyRouting.MARK, addJump ? jump("-I") + "\n" : "");
    }

    String jump(String command) {
        return command + " PREROUTING " + selector + " -j " + CHAIN;
    }

    /** Describes why the rules could not be added. iptables names a missing extension, but not its module. */
    public static String describe(SkepException failure) {
        String message = failure.getMessage();
        String module = message.matches(".*(Extension |match .)socket\\b.*")
                ? "xt_socket"
                : message.matches(".*(Extension |target .)MARK\\b.*") ? "xt_mark" : "";
        return module.isEmpty() ? message : "the kernel has no module " + module + " (" + message + ")";
    }
}
