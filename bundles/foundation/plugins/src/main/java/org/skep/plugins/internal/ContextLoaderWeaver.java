package org.skep.plugins.internal;

import java.nio.charset.StandardCharsets;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.AdviceAdapter;
import org.objectweb.asm.commons.Method;
import org.osgi.framework.hooks.weaving.WeavingHook;
import org.osgi.framework.hooks.weaving.WovenClass;
import org.skep.daemon.PluginContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the methods of a plug-in with the plug-in's class loader as the context class loader, which
 * {@code ServiceLoader} uses. Weaving covers every caller: Skep's bundles, callbacks, and the component runtime, which
 * has no hook for this. Only classes that refer to Skep's API or to OSGi are changed, so embedded libraries are not.
 */
final class ContextLoaderWeaver implements WeavingHook {

    private static final Logger LOG = LoggerFactory.getLogger(ContextLoaderWeaver.class);

    @Override
    public void weave(WovenClass woven) {
        // The framework also calls this hook for the classes of this bundle, so this check must not load any of them.
        String location = woven.getBundleWiring().getBundle().getLocation();
        if (!location.startsWith(PluginFiles.LOCATION_PREFIX)
                && !location.startsWith(DeployDirectory.LOCATION_PREFIX)) {
            return;
        }
        String constants = new String(woven.getBytes(), StandardCharsets.ISO_8859_1);
        if (!constants.contains("org/skep/api/") && !constants.contains("org/osgi/")) {
            return;
        }
        try {
            woven.setBytes(ContextClass.weave(woven.getBytes()));
            woven.getDynamicImports().add(PluginContext.class.getPackageName());
        } catch (RuntimeException e) {
            LOG.warn("{} keeps the context class loader of its callers: {}", woven.getClassName(), e.toString());
        }
    }

    private static final class ContextClass extends ClassVisitor {

        private final Type type;

        private ContextClass(ClassWriter writer, Type type) {
            super(Opcodes.ASM9, writer);
            this.type = type;
        }

        static byte[] weave(byte[] original) {
            ClassReader reader = new ClassReader(original);
            // Older formats lack class constants or stack map frames.
            if (reader.readUnsignedShort(6) < Opcodes.V1_7) {
                return original;
            }
            ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
            reader.accept(
                    new ContextClass(writer, Type.getObjectType(reader.getClassName())), ClassReader.EXPAND_FRAMES);
            return writer.toByteArray();
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] exceptions) {
            return new ContextMethod(
                    super.visitMethod(access, name, descriptor, signature, exceptions), access, name, descriptor, type);
        }
    }

    /** Surrounds the body with {@code previous = enter(TYPE); try { ... } finally { set(previous); }}. */
    private static final class ContextMethod extends AdviceAdapter {

        private static final Type CONTEXT = Type.getType(PluginContext.class);

        private final Type owner;
        private Label start;
        private int previous;

        ContextMethod(MethodVisitor writer, int access, String name, String descriptor, Type owner) {
            super(Opcodes.ASM9, writer, access, name, descriptor);
            this.owner = owner;
        }

        @Override
        protected void onMethodEnter() {
            push(owner);
            invokeStatic(CONTEXT, Method.getMethod("ClassLoader enter(Class)"));
            previous = newLocal(Type.getType(ClassLoader.class));
            storeLocal(previous);
            start = mark();
        }

        @Override
        protected void onMethodExit(int opcode) {
            if (opcode != ATHROW) {
                restore();
            }
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            catchException(start, mark(), null);
            visitFrame(F_NEW, 0, new Object[0], 1, new Object[] {Type.getInternalName(Throwable.class)});
            restore();
            throwException();
            super.visitMaxs(maxStack, maxLocals);
        }

        private void restore() {
            loadLocal(previous);
            invokeStatic(CONTEXT, Method.getMethod("void set(ClassLoader)"));
        }
    }
}
