package org.skep.volumes.command;

import org.skep.shell.commands.testing.CommandTable;

class VolumeCommandTableTest extends CommandTable {

    private static final String TABLE = """
            ADMIN     backup-target create
            ADMIN     backup-target rm, backup-target remove
            ADMIN     backup-target update
            ADMIN     volume forget
            OPERATOR  old-copy recover
            OPERATOR  old-copy rm, old-copy remove
            OPERATOR  volume backup
            OPERATOR  volume cancel
            OPERATOR  volume move
            OPERATOR  volume restore
            VIEWER    backup-target inspect
            VIEWER    backup-target ls, backup-target list
            VIEWER    old-copy ls, old-copy list
            VIEWER    volume snapshots
            """;

    VolumeCommandTableTest() {
        super(TABLE);
    }
}
