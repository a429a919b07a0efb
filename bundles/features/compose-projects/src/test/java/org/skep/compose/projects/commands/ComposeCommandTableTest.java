package org.skep.compose.projects.commands;

import org.skep.shell.commands.testing.CommandTable;

class ComposeCommandTableTest extends CommandTable {

    private static final String TABLE = """
            OPERATOR  compose build
            OPERATOR  compose cp
            OPERATOR  compose down
            OPERATOR  compose exec
            OPERATOR  compose kill
            OPERATOR  compose pause
            OPERATOR  compose pull
            OPERATOR  compose restart
            OPERATOR  compose rm
            OPERATOR  compose run
            OPERATOR  compose start
            OPERATOR  compose stop
            OPERATOR  compose unpause
            OPERATOR  compose up
            VIEWER    compose config, compose convert
            VIEWER    compose images
            VIEWER    compose logs
            VIEWER    compose ls
            VIEWER    compose port
            VIEWER    compose ps
            VIEWER    compose top
            """;

    ComposeCommandTableTest() {
        super(TABLE);
    }
}
