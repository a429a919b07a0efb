package org.skep.ingress.route;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.Settings;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.text.Texts;

/** The settings of {@code plugin set ingress}. */
@Component(service = Settings.class)
public final class IngressSettings implements Settings {

    public static final Setting ACME_DIRECTORY = new Setting(
            "acme-directory", "https://acme-v02.api.letsencrypt.org/directory", "URL of the ACME directory", false);
    public static final Setting ACME_EMAIL = new Setting("acme-email", "", "Contact address for the CA", false);
    public static final Setting ACME_CA_SECRET =
            new Setting("acme-ca-secret", "", "Secret with the root certificates of a private ACME server", false);
    public static final Setting ACME_EAB_ID =
            new Setting("acme-eab-id", "", "Key ID for external account binding", false);
    public static final Setting ACME_EAB_KEY =
            new Setting("acme-eab-key", "", "HMAC key for external account binding, in base64url", true);
    public static final Setting ACME_CHALLENGE =
            new Setting("acme-challenge", "http", "Challenge for names without a wildcard: http or dns", false);
    public static final Setting CLIENT_IP_HEADER =
            new Setting("client-ip-header", "", "Header in which trusted proxies name the client", false);
    public static final Setting DNS_PROVIDER =
            new Setting("dns-provider", "", "Provider for DNS-01, such as cloudflare, httpreq or rfc2136", false);
    public static final Setting DNS_OPTIONS =
            new Setting("dns-options", "", "Options of the DNS provider, as KEY=VALUE, separated by commas", true);
    public static final Setting DNS_RESOLVERS =
            new Setting("dns-resolvers", "", "Resolvers for DNS-01, as IP[:PORT], separated by commas", false);
    public static final Setting DNS_WAIT =
            new Setting("dns-wait", "", "Time to wait for a TXT record, instead of querying the name servers", false);
    public static final Setting DNS_ZONE =
            new Setting("dns-zone", "", "Zone of the TXT records, instead of looking up the zone", false);
    public static final Setting PROXY_PROTOCOL =
            new Setting("proxy-protocol", "", "Subnets that send the PROXY protocol, separated by commas", false);
    public static final Setting DASHBOARD = new Setting("dashboard", "", "Route of the dashboard", false);
    public static final Setting HTTP_PORT = new Setting("http-port", "80", "Port for HTTP", false);
    public static final Setting HTTPS_PORT = new Setting("https-port", "443", "Port for HTTPS", false);
    public static final Setting INTERNAL_NAMES = new Setting(
            "internal-names",
            "*.localhost",
            "Host names for which restricted operators can use the internal CA, separated by commas",
            false);
    public static final Setting NODE_LABEL =
            new Setting("node-label", "", "Serve routes only on nodes with this label, as KEY=VALUE", false);
    public static final Setting TRUSTED_PROXIES =
            new Setting("trusted-proxies", "", "Subnets whose forwarding headers are kept, separated by commas", false);

    private final Swarm swarm;

    @Activate
    public IngressSettings(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    public static int httpPort(SwarmView view) {
        return Integer.parseInt(view.setting(HTTP_PORT));
    }

    public static int httpsPort(SwarmView view) {
        return Integer.parseInt(view.setting(HTTPS_PORT));
    }

    public static List<Integer> ports(SwarmView view) {
        return List.of(httpPort(view), httpsPort(view));
    }

    static List<String> subnets(SwarmView view, Setting setting) {
        return parseSubnets(setting, view.setting(setting));
    }

    public static Optional<Route> dashboard(SwarmView view) {
        return Optional.of(view.setting(DASHBOARD))
                .filter(text -> !text.isEmpty())
                .map(RouteParser::parseDashboard);
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                ACME_CA_SECRET,
                ACME_CHALLENGE,
                ACME_DIRECTORY,
                ACME_EAB_ID,
                ACME_EAB_KEY,
                ACME_EMAIL,
                CLIENT_IP_HEADER,
                DASHBOARD,
                DNS_OPTIONS,
                DNS_PROVIDER,
                DNS_RESOLVERS,
                DNS_WAIT,
                DNS_ZONE,
                HTTP_PORT,
                HTTPS_PORT,
                INTERNAL_NAMES,
                NODE_LABEL,
                PROXY_PROTOCOL,
                TRUSTED_PROXIES);
    }

    @Override
    public void validate(Setting setting, String value) {
        if (setting.equals(HTTP_PORT) || setting.equals(HTTPS_PORT)) {
            validatePort(setting, value);
        } else if (setting.equals(ACME_DIRECTORY)) {
            require(isHttpsUrl(value), setting, value, "an https URL");
        } else if (setting.equals(ACME_CHALLENGE)) {
            require(value.matches("http|dns"), setting, value, "http or dns");
        } else if (!value.isEmpty()) {
            validateOptional(setting, value);
        }
    }

    private void validateOptional(Setting setting, String value) {
        if (setting.equals(ACME_EMAIL)) {
            require(value.matches("[^\\s@,]+@[^\\s@,]+"), setting, value, "an email address");
        } else if (setting.equals(ACME_EAB_KEY)) {
            require(isBase64Url(value), setting, value, "base64url");
        } else if (setting.equals(NODE_LABEL)) {
            require(value.matches("[^\\s=]+=[^=]*"), setting, value, "KEY=VALUE");
        } else if (setting.equals(TRUSTED_PROXIES) || setting.equals(PROXY_PROTOCOL)) {
            parseSubnets(setting, value);
        } else if (setting.equals(INTERNAL_NAMES)) {
            require(
                    value.matches("[a-z0-9*._,-]+"),
                    setting,
                    value,
                    "host names in lower case, such as *.test,wiki.lan");
        } else if (setting.equals(CLIENT_IP_HEADER)) {
            require(value.matches("[A-Za-z][A-Za-z0-9-]{0,62}"), setting, value, "the name of a header");
        } else if (setting.name().startsWith("dns-")) {
            DnsSettings.validate(setting, value);
        } else if (setting.equals(DASHBOARD)) {
            swarm.localView().requireEnabled("org.skep.dashboard", "cannot add the route of the dashboard");
            Route route = RouteParser.parseDashboard(value);
            RouteValidator.checkDashboard(route, swarm.localView());
            route.tls()
                    .map(Tls::secret)
                    .filter(secret -> !secret.isEmpty())
                    .ifPresent(secret -> requireSecret(setting, secret));
        } else if (setting.equals(ACME_CA_SECRET)) {
            requireSecret(setting, value);
        }
    }

    private void requireSecret(Setting setting, String name) {
        require(swarm.localView().secret(name).isPresent(), setting, name, "the name of a secret");
    }

    private void validatePort(Setting setting, String value) {
        require(RouteParser.isPort(value), setting, value, "a port from 1 to 65535");
        SwarmView view = swarm.localView();
        int port = Integer.parseInt(value);
        int otherPort = setting.equals(HTTP_PORT) ? httpsPort(view) : httpPort(view);
        require(port != otherPort, setting, value, "possible, because HTTP and HTTPS need different ports");
        if (ProxySettings.of(view).isPresent()) {
            RouteValidator.checkPorts(List.of(port), RouteValidator.definitions(view));
        }
    }

    private static List<String> parseSubnets(Setting setting, String value) {
        List<String> subnets = new ArrayList<>();
        for (String part : value.split(",")) {
            String text = part.strip();
            if (!text.isEmpty()) {
                Cidr subnet = Cidr.parse(text)
                        .or(() -> Cidr.parseAddress(text))
                        .orElseThrow(() -> invalid(setting, text, "an IP address or a subnet"));
                subnets.add(subnet.network().toString());
            }
        }
        return subnets;
    }

    private static boolean isHttpsUrl(String value) {
        try {
            URI url = new URI(value);
            return "https".equals(url.getScheme()) && url.getHost() != null && url.getUserInfo() == null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static boolean isBase64Url(String value) {
        try {
            return Base64.getUrlDecoder().decode(value).length > 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    static void require(boolean valid, Setting setting, String value, String expected) {
        if (!valid) {
            throw invalid(setting, value, expected);
        }
    }

    static SkepException invalid(Setting setting, String value, String expected) {
        String shown = setting.secret() ? "the value" : Texts.quote(value);
        return SkepException.user(
                "INVALID_ARGUMENT", "invalid " + setting.name() + ": " + shown + " is not " + expected, "");
    }
}
