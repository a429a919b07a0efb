package org.skep.itests;

import static org.ops4j.pax.exam.CoreOptions.bootDelegationPackages;
import static org.ops4j.pax.exam.CoreOptions.bundle;
import static org.ops4j.pax.exam.CoreOptions.cleanCaches;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;
import static org.ops4j.pax.exam.CoreOptions.systemPackage;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestAddress;
import org.ops4j.pax.exam.TestProbeBuilder;
import org.ops4j.pax.exam.spi.DefaultExamReactor;
import org.ops4j.pax.exam.spi.PaxExamRuntime;
import org.ops4j.pax.exam.spi.StagedExamReactor;
import org.ops4j.pax.exam.spi.reactors.PerClass;
import org.osgi.framework.BundleContext;

/**
 * Runs the test methods of a class inside a Felix framework with the distribution's bundles. Pax Exam has no JUnit 5
 * driver, so JUnit runs outside and passes each method to the container.
 */
final class FelixExtension implements BeforeAllCallback, AfterAllCallback, InvocationInterceptor, ParameterResolver {

    /** The name of a property that holds a thread ID. Threads that start after the framework have higher IDs. */
    static final String FIRST_THREAD = "skep.itests.first-thread";

    /** The name of a property that holds a working directory, which must be created outside the framework. */
    static final String STATE_DIRECTORY = "skep.itests.state-directory";

    private static final String SSH_REGISTRARS = "org.apache.sshd.security.registrars";

    private StagedExamReactor reactor;
    private final Map<String, TestAddress> addresses = new HashMap<>();

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        System.setProperty(FIRST_THREAD, Long.toString(new Thread().threadId()));
        System.setProperty(STATE_DIRECTORY, Distribution.workDirectory("wiring").toString());
        // As in bin/skepd. Otherwise the SSH server's component fails to start.
        System.setProperty(SSH_REGISTRARS, "none");
        ExamSystem system = PaxExamRuntime.createTestSystem(options());
        TestProbeBuilder probe = system.createProbe();
        Class<?> type = context.getRequiredTestClass();
        for (Method method : type.getDeclaredMethods()) {
            if (method.isAnnotationPresent(Test.class)) {
                addresses.put(method.getName(), probe.addTest(type, method.getName()));
            }
        }
        DefaultExamReactor unstaged = new DefaultExamReactor(system, PaxExamRuntime.getTestContainerFactory());
        unstaged.addConfiguration(new Option[0]);
        unstaged.addProbe(probe);
        reactor = unstaged.stage(new PerClass());
        reactor.beforeClass();
    }

    private static Option[] options() {
        Distribution distribution = Distribution.built();
        List<Option> options = new ArrayList<>(List.of(
                cleanCaches(),
                frameworkProperty("org.osgi.framework.bundle.parent").value("app"),
                frameworkProperty("felix.log.level").value("1"),
                frameworkProperty("org.ops4j.pax.logging.DefaultServiceLog.level")
                        .value("WARN"),
                bootDelegationPackages(
                        "org.assertj.*",
                        "org.awaitility",
                        "org.awaitility.*",
                        "org.hamcrest.*",
                        "org.junit.*",
                        "org.opentest4j",
                        "org.skep.api.testing")));
        distribution.sharedPackages().forEach(name -> options.add(systemPackage(name)));
        for (Path jar : distribution.bundles()) {
            options.add(bundle(jar.toUri().toString()).startLevel(1));
        }
        return options.toArray(Option[]::new);
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        invocation.skip();
        TestAddress inProbe = addresses.get(method.getExecutable().getName());
        List<TestAddress> targets = reactor.getTargets().stream()
                .filter(target -> target.root().equals(inProbe))
                .toList();
        if (targets.isEmpty()) {
            throw new AssertionError("the container has no " + method.getExecutable());
        }
        for (TestAddress target : targets) {
            reactor.invoke(target);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        // Later classes in this JVM start their own SSH servers.
        System.clearProperty(SSH_REGISTRARS);
        if (reactor != null) {
            reactor.afterClass();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == BundleContext.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return null; // the container supplies the real argument
    }
}
