"""Applies the new files in migrations/, in the order of their names and in one transaction."""

import sys
from pathlib import Path

import psycopg2

from database import transaction

with transaction() as cursor:
    # Skep repeats a step whose node has lost its connection, so two runs can overlap.
    cursor.execute("SELECT pg_advisory_xact_lock(1)")
    cursor.execute("CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY)")
    for file in sorted(Path("migrations").glob("*.sql")):
        cursor.execute("INSERT INTO migrations VALUES (%s) ON CONFLICT DO NOTHING", [file.name])
        if cursor.rowcount:
            print("applying", file.name)
            try:
                cursor.execute(file.read_text())
            except psycopg2.Error as error:
                sys.exit(f"{file.name}: {error}")
