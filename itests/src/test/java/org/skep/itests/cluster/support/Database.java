package org.skep.itests.cluster.support;

import java.util.Locale;

/**
 * A database of this machine, as a shell script with these functions: {@code serve} runs the server on {@code /data},
 * {@code client ADDRESS} runs the statements of its input, and {@code check} runs the database's own check. The logs
 * are small, so checkpoints are frequent.
 */
public enum Database {
    POSTGRESQL(5432, """
            PATH=$PATH:$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
            serve() {
                as='/usr/bin/setpriv --reuid 65534 --regid 65534 --clear-groups'
                if [ ! -e /data/PG_VERSION ]; then
                    chown 65534 /data
                    $as initdb -N -A trust -U test --no-locale --data-checksums --wal-segsize 1 /data
                    echo 'host all all all trust' >>/data/pg_hba.conf
                fi
                exec $as postgres -D /data -k /tmp -h '*' -c max_wal_size=8MB -c checkpoint_warning=0 -c log_checkpoints=off
            }
            client() { psql -XAtq -v ON_ERROR_STOP=1 "host=$1 user=test dbname=postgres connect_timeout=30"; }
            check() { pg_amcheck -h 127.0.0.1 -U test --heapallindexed postgres; }
            """, """
            create extension amcheck;
            create extension pgcrypto;
            create table accounts (id int primary key, balance int, details bytea);
            insert into accounts select n, 0, gen_random_bytes(960) from generate_series(1, ROWS) n;
            """),

    MARIADB(3306, """
            serve() {
                options='--no-defaults --datadir=/data --innodb-log-file-size=4M --innodb-buffer-pool-size=16M'
                if [ ! -e /data/mysql ]; then
                    mariadb-install-db $options --force --skip-name-resolve --skip-test-db
                    mkdir /data/test
                fi
                exec mariadbd $options --user=root --socket=/tmp/socket --skip-grant-tables --skip-name-resolve
            }
            client() { mariadb --no-defaults --protocol=tcp -h "$1" --batch --skip-column-names --unbuffered test; }
            check() {
                result=$(echo 'check table accounts, writes extended;' | client 127.0.0.1 | cut -f 3-)
                [ "$(echo $result)" = 'status OK status OK' ] || { echo "$result"; exit 1; }
            }
            """, """
            create table accounts (id int primary key, balance int, details varbinary(960)) engine InnoDB;
            insert into accounts select seq, 0, random_bytes(960) from seq_1_to_ROWS;
            """),

    /** The task starts {@code sqlite3} for each connection, so all writers of the file belong to the task. */
    SQLITE(5000, """
            serve() { exec busybox nc -ll -p 5000 -e sqlite3 -batch -bail -cmd '.timeout 30000' /data/test.db; }
            client() { busybox nc "$1" 5000; }
            check() {
                result=$(echo 'pragma integrity_check(3);' | client 127.0.0.1)
                [ "$result" = ok ] || { echo "$result"; exit 1; }
            }
            """, """
            create table accounts (id integer primary key, balance int, details blob);
            insert into accounts select value, 0, randomblob(960) from generate_series(1, ROWS);
            pragma journal_mode = wal;
            """);

    private static final String COMMON_FUNCTIONS = """
            set -e
            PATH=$PATH:/usr/bin:/usr/sbin
            healthy() { [ "$(echo 'select 1;' | client 127.0.0.1)" = 1 ]; }
            verify() {
                check
                echo 'select count(*) from writes; select max(id) from writes; select sum(balance) from accounts;' |
                    client 127.0.0.1
            }
            recover_and_verify() {
                serve >/tmp/log 2>&1 &
                until healthy 2>/dev/null; do
                    kill -0 $! 2>/dev/null || { grep -E 'ERROR|FATAL|PANIC' /tmp/log; exit 1; }
                    sleep 0.2
                done
                verify
            }
            """;

    private final int port;
    private final String functions;
    private final String accounts;

    Database(int port, String functions, String accounts) {
        this.port = port;
        this.functions = functions;
        this.accounts = accounts;
    }

    int port() {
        return port;
    }

    /** Returns a script whose first argument is the function to run. */
    String script() {
        return COMMON_FUNCTIONS + functions + "\"$@\"\n";
    }

    /** Each row takes about 1 kB, and does not compress. */
    String schema(int rows) {
        return accounts.replace("ROWS", Integer.toString(rows))
                + "create index balances on accounts (balance); create table writes (id int primary key);\n";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
