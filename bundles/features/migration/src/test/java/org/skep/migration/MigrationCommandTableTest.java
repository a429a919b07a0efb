package org.skep.migration;

import java.lang.reflect.Proxy;
import org.skep.control.LeaderCalls;
import org.skep.shell.commands.testing.CommandTable;

class MigrationCommandTableTest extends CommandTable {

    private static final String TABLE = """
            ADMIN     swarm migrate
            """;

    MigrationCommandTableTest() {
        super(TABLE);
    }

    @Override
    protected Object fakeDependency(Class<?> type) {
        return type != LeaderCalls.class
                ? super.fakeDependency(type)
                : Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException(method.getName());
                });
    }
}
