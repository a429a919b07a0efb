"""Connects to the shop's database."""

from contextlib import closing, contextmanager
from pathlib import Path

import psycopg2


@contextmanager
def transaction():
    """Yields a cursor. Commits when the block ends, or rolls back if the block raises an exception."""
    password = Path("/run/secrets/db_password").read_text().strip()
    connection = psycopg2.connect(host="db", user="shop", dbname="shop", password=password, connect_timeout=5)
    with closing(connection), connection, connection.cursor() as cursor:
        yield cursor
