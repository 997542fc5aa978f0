# SPDX-License-Identifier: GPL-2.0-or-later
"""The psycopg2, psycopg and asyncpg client of clients.py. Its first argument is the driver."""
import importlib
import re
import sys

NAME, STRING, NOTES = sys.argv[1:]
driver = importlib.import_module(NAME)


def run_psycopg() -> None:
    connection = None
    for statement in sys.stdin:
        try:
            if not connection:
                connection = driver.connect(STRING)
                connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute(statement)
            print("ok", cursor.fetchone()[0], flush=True)
        except driver.Error as error:
            print("error", repr(error), flush=True)
            connection = None


async def run_asyncpg() -> None:
    arguments = {name: int(value) for name, value in re.findall(r"pass (\w+)=(\d+) to connect", NOTES)}
    connection = None
    while statement := await asyncio.to_thread(sys.stdin.readline):
        try:
            connection = connection or await driver.connect(STRING, **arguments)
            print("ok", await connection.fetchval(statement), flush=True)
        except (OSError, asyncio.TimeoutError, driver.PostgresError, driver.InterfaceError, driver.InternalClientError) as error:
            print("error", repr(error), flush=True)
            if connection:
                connection.terminate()
            connection = None


if NAME == "asyncpg":
    import asyncio
    asyncio.run(run_asyncpg())
else:
    run_psycopg()
