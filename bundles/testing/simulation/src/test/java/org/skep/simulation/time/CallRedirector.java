package org.skep.simulation.time;

import java.lang.instrument.ClassFileTransformer;
import java.lang.reflect.Method;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.Set;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Rewrites Skep's classes while they load, so that they call {@link SystemCalls}. JUnit starts this class first. */
public final class CallRedirector implements LauncherSessionListener, ClassFileTransformer {

    private final Set<String> replaced = new HashSet<>();

    public CallRedirector() {
        for (Method method : SystemCalls.class.getMethods()) {
            SystemCalls.Replaces original = method.getAnnotation(SystemCalls.Replaces.class);
            if (original != null) {
                replaced.add(
                        Type.getInternalName(original.value()) + method.getName() + Type.getMethodDescriptor(method));
            }
        }
    }

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        ByteBuddyAgent.install().addTransformer(this);
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> type, ProtectionDomain domain, byte[] code) {
        if (name == null || !name.startsWith("org/skep/") || name.startsWith("org/skep/simulation/time/")) {
            return null;
        }
        ClassWriter writer = new ClassWriter(0);
        new ClassReader(code)
                .accept(
                        new ClassVisitor(Opcodes.ASM9, writer) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access,
                                    String method,
                                    String descriptor,
                                    String signature,
                                    String[] exceptions) {
                                return redirect(super.visitMethod(access, method, descriptor, signature, exceptions));
                            }
                        },
                        0);
        return writer.toByteArray();
    }

    private MethodVisitor redirect(MethodVisitor output) {
        return new MethodVisitor(Opcodes.ASM9, output) {
            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
                String asStatic =
                        opcode == Opcodes.INVOKESTATIC ? descriptor : "(L" + owner + ";" + descriptor.substring(1);
                if (replaced.contains(owner + name + asStatic)) {
                    super.visitMethodInsn(
                            Opcodes.INVOKESTATIC, Type.getInternalName(SystemCalls.class), name, asStatic, false);
                } else {
                    super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
                }
            }
        };
    }
}
