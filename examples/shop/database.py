"""Connects to the shop's database."""

import time
from contextlib import closing, contextmanager
from pathlib import Path

import psycopg2


def connect():
    """Tries again for 20 seconds, because the database may be restarting, or its name may not resolve yet."""
    user, password = Path("/run/secrets/db_login").read_text().strip().split(":", 1)
    deadline = time.monotonic() + 20
    while True:
        try:
            return psycopg2.connect(host="db", user=user, dbname="shop", password=password, connect_timeout=5)
        except psycopg2.OperationalError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.5)


@contextmanager
def transaction():
    """Yields a cursor. Commits when the block ends, or rolls back if the block raises an exception."""
    connection = connect()
    with closing(connection), connection, connection.cursor() as cursor:
        yield cursor
