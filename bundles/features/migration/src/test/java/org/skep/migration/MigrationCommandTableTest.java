package org.skep.migration;

import org.skep.shell.commands.testing.CommandTable;

class MigrationCommandTableTest extends CommandTable {

    private static final String TABLE = """
            ADMIN     swarm migrate
            """;

    MigrationCommandTableTest() {
        super(TABLE);
    }
}
