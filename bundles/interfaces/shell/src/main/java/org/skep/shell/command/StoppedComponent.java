package org.skep.shell.command;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.ComponentConstants;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.node.NodeConfig;
import org.skep.daemon.DisabledBundles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * A component of a stopped bundle. Declarative Services reports only the components of active bundles, so the
 * description is read from the bundle's jar.
 *
 * @param disabledPlugin the name of the plug-in, if the swarm has disabled the bundle
 * @param names the name and the aliases, if the component is a command
 * @param services the names of the interfaces that the component provides
 */
record StoppedComponent(String bundle, Optional<String> disabledPlugin, List<String> names, List<String> services)
        implements CommandEntry {

    private static final Logger LOG = LoggerFactory.getLogger(StoppedComponent.class);

    static List<StoppedComponent> all(BundleContext context) {
        List<StoppedComponent> components = new ArrayList<>();
        for (Bundle bundle : context.getBundles()) {
            if (bundle.getState() == Bundle.ACTIVE) {
                continue;
            }
            Optional<String> disabledPlugin = findDisabled(context, bundle);
            try {
                for (URL description : descriptions(bundle)) {
                    try (InputStream in = description.openStream()) {
                        components.add(parse(bundle.getSymbolicName(), disabledPlugin, in));
                    }
                }
            } catch (IOException | SAXException | ParserConfigurationException | IllegalStateException e) {
                LOG.warn("cannot read the component descriptions of {}: {}", bundle.getSymbolicName(), e.toString());
            }
        }
        return components;
    }

    static Optional<String> findDisabled(BundleContext context, Bundle bundle) {
        return Optional.ofNullable(context.getServiceReference(NodeConfig.class))
                .map(context::getService)
                .map(config -> DisabledBundles.of(config).read().get(String.valueOf(bundle.getSymbolicName())));
    }

    private static List<URL> descriptions(Bundle bundle) {
        String header = bundle.getHeaders("").get(ComponentConstants.SERVICE_COMPONENT);
        List<URL> descriptions = new ArrayList<>();
        for (String path : header == null ? new String[0] : header.strip().split("\\s*,\\s*")) {
            // The file name may contain wildcards.
            int name = path.lastIndexOf('/') + 1;
            Enumeration<URL> entries = bundle.findEntries("/" + path.substring(0, name), path.substring(name), false);
            if (entries != null) {
                descriptions.addAll(Collections.list(entries));
            }
        }
        return descriptions;
    }

    static StoppedComponent parse(String bundle, Optional<String> disabledPlugin, InputStream description)
            throws IOException, SAXException, ParserConfigurationException {
        DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
        factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
        Document document = factory.newDocumentBuilder().parse(description);
        List<String> names = elements(document, "property")
                .filter(property -> property.getAttribute("name").equals(CommandRegistry.NAME_PROPERTY))
                // A property has either one value in an attribute, or one value on each line of its text.
                .flatMap(property -> (property.getAttribute("value") + property.getTextContent()).lines())
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        List<String> services = elements(document, "provide")
                .map(service -> service.getAttribute("interface"))
                .toList();
        return new StoppedComponent(bundle, disabledPlugin, names, services);
    }

    private static Stream<Element> elements(Document document, String tag) {
        NodeList nodes = document.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength()).mapToObj(index -> (Element) nodes.item(index));
    }

    @Override
    public Role role() {
        return Role.VIEWER;
    }

    @Override
    public boolean stackScoped() {
        return true;
    }

    @Override
    public Lease open() {
        throw error(name());
    }

    SkepException error(String operation) {
        if (disabledPlugin.isPresent()) {
            return DisabledBundles.error("cannot run '" + operation + "'", disabledPlugin.get());
        }
        return SkepException.state(
                ErrorCodes.BUNDLE_STOPPED,
                "cannot run '" + operation + "': the bundle " + bundle + " is stopped on this node",
                startHint(bundle));
    }

    static String startHint(String bundle) {
        return "start it with 'bundle start " + bundle + "'";
    }
}
