package org.skep.shell.commands;

import org.skep.shell.commands.testing.CommandTable;

class CommandTableTest extends CommandTable {

    private static final String TABLE = """
            ADMIN     backup check
            ADMIN     node demote
            ADMIN     node drain
            ADMIN     node promote
            ADMIN     node rm, node remove
            ADMIN     node update
            ADMIN     plugin disable
            ADMIN     plugin enable
            ADMIN     plugin install
            ADMIN     plugin new
            ADMIN     plugin purge
            ADMIN     plugin rm, plugin remove
            ADMIN     plugin rollback
            ADMIN     plugin set
            ADMIN     plugin update, plugin upgrade
            ADMIN     swarm backup
            ADMIN     swarm ca
            ADMIN     swarm init
            ADMIN     swarm join
            ADMIN     swarm join-token
            ADMIN     swarm leave
            ADMIN     swarm rebalance
            ADMIN     swarm restore
            ADMIN     swarm unlock
            ADMIN     swarm unlock-key
            ADMIN     swarm update
            ADMIN     swarm upgrade
            OPERATOR  config create
            OPERATOR  config rm, config remove
            OPERATOR  config rollback
            OPERATOR  config update
            OPERATOR  login
            OPERATOR  logout
            OPERATOR  network connect
            OPERATOR  network create
            OPERATOR  network disconnect
            OPERATOR  network prune
            OPERATOR  network rm, network remove
            OPERATOR  secret create
            OPERATOR  secret rm, secret remove
            OPERATOR  secret rollback
            OPERATOR  secret update
            OPERATOR  service create
            OPERATOR  service prune-logs
            OPERATOR  service rm, service remove
            OPERATOR  service rollback
            OPERATOR  service scale
            OPERATOR  service start
            OPERATOR  service stop
            OPERATOR  service update
            OPERATOR  stack deploy, stack up
            OPERATOR  stack diff
            OPERATOR  stack rm, stack remove, stack down
            OPERATOR  stack rollback
            OPERATOR  stack start
            OPERATOR  stack stop
            OPERATOR  task exec
            OPERATOR  volume create
            OPERATOR  volume prune
            OPERATOR  volume rm, volume remove
            OPERATOR  volume update
            VIEWER    config history
            VIEWER    config inspect
            VIEWER    config ls, config list
            VIEWER    context
            VIEWER    events
            VIEWER    info
            VIEWER    network check
            VIEWER    network inspect
            VIEWER    network ls, network list
            VIEWER    node inspect
            VIEWER    node ls, node list
            VIEWER    node ps
            VIEWER    plugin inspect
            VIEWER    plugin ls, plugin list
            VIEWER    plugin ps
            VIEWER    secret history
            VIEWER    secret inspect
            VIEWER    secret ls, secret list
            VIEWER    service explain
            VIEWER    service history
            VIEWER    service inspect
            VIEWER    service logs
            VIEWER    service ls, service list
            VIEWER    service ps
            VIEWER    service top
            VIEWER    service wait
            VIEWER    stack config
            VIEWER    stack history
            VIEWER    stack logs
            VIEWER    stack ls, stack list
            VIEWER    stack ps
            VIEWER    stack services
            VIEWER    swarm status
            VIEWER    task inspect
            VIEWER    task logs
            VIEWER    task stats
            VIEWER    version, compose version
            VIEWER    volume data
            VIEWER    volume inspect
            VIEWER    volume ls, volume list
            """;

    CommandTableTest() {
        super(TABLE);
    }
}
