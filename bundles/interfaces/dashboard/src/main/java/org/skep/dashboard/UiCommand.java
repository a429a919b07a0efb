package org.skep.dashboard;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.access.users.Login;
import org.skep.access.users.LoginSession;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.file.IoReasons;
import org.skep.api.monitor.DashboardRoute;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.daemon.Endpoint;
import org.skep.shell.remote.RemoteClient;
import picocli.CommandLine.Command;

/** The {@code ui} command, which prints a sign-in URL for the dashboard. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("ui")
@Needs(Permission.READ)
@StackScoped
@Command(name = "ui", description = "Print a single-use sign-in URL for the dashboard, valid for one minute")
public final class UiCommand implements ShellCommand {

    private final DashboardListener listener;
    private final DashboardSessionStore sessions;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile DashboardRoute route;

    @Activate
    public UiCommand(@Reference DashboardListener listener, @Reference DashboardSessionStore sessions) {
        this.listener = listener;
        this.sessions = sessions;
    }

    @Override
    public Outcome run(Session session) {
        Login login = loginOf(session);
        InetSocketAddress address = listener.open();
        Optional<RemoteClient> client = RemoteClient.of(session);
        if (client.isPresent()) {
            return url("http://127.0.0.1:" + forward(client.get(), address), sessions.createToken(login));
        }
        Endpoint endpoint = new Endpoint(address.getAddress().getHostAddress(), address.getPort());
        String localUrl = "http://" + endpoint;
        Optional<String> routeUrl = Optional.ofNullable(route).flatMap(DashboardRoute::url);
        DashboardSessionStore.Token token = sessions.createToken(login);
        if (routeUrl.isPresent()) {
            String target = token.shared() ? "managers" : "this node";
            session.err().println("The host name must resolve to " + target + ". The token also works at " + localUrl);
        } else if (!session.origin().startsWith("unix:")) {
            session.err()
                    .println("If your browser is on another computer, run this command there first: ssh -N -L "
                            + address.getPort() + ":" + endpoint + " HOST");
        }
        return url(routeUrl.orElse(localUrl), token);
    }

    /** The token is in the URL fragment, so it never appears in the URL of a request. */
    private static Outcome url(String origin, DashboardSessionStore.Token token) {
        return Outcome.text(origin + "/#" + token.secret());
    }

    private static int forward(RemoteClient client, InetSocketAddress address) {
        try {
            return client.forward(address);
        } catch (IOException e) {
            throw SkepException.external(
                    "FORWARD_FAILED", "cannot open a port for the dashboard on the client: " + IoReasons.of(e), "", e);
        }
    }

    private static Login loginOf(Session session) {
        Optional<Login> login = session instanceof LoginSession shell ? shell.login() : Optional.empty();
        return login.orElseThrow(() -> SkepException.user(
                ErrorCodes.FORBIDDEN,
                "cannot create a sign-in URL for user '" + session.user() + "': this session has no key",
                "run \"ui\" with skep or over SSH"));
    }
}
