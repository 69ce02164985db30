"""Gives PostgreSQL and the store the same documents, indexes and jobs from one .NET program, and measures them in turn. Any error ends the run.

Each system has three processes, and acknowledges a write when two have synced it. PostgreSQL reads at its primary, which is weaker than a linearizable read.
The store has three keyspaces: one is used over HTTP, one through grains, and one has 64 buckets in use. Needs PostgreSQL.
"""
import argparse, contextlib, os, pathlib, subprocess, sys, tempfile

from scenarios.postgres import Databases
from servers import Store, publish

LOADS = ["get", "unique", "page", "count", "update", "insert", "insert-1", "job"]
SIDES = ["http", "grains", "http-64"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--loads", nargs="+", choices=LOADS, default=LOADS)
    parser.add_argument("--sides", nargs="+", choices=SIDES, default=SIDES)
    parser.add_argument("--documents", type=int, default=20_000, help="a multiple of 100, and at least 2,000")
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--seconds", type=float, default=1.5)
    parser.add_argument("--warm-up", type=float, default=3, help="the seconds of each load before its first round")
    parser.add_argument("--first-port", type=int, default=20500)
    options = parser.parse_args()
    if options.documents < 2000 or options.documents % 100:
        parser.error("--documents must be a multiple of 100, and at least 2,000.")
    port = options.first_port
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), contextlib.ExitStack() as stack:
        os.chmod(folder, 0o755)  # PostgreSQL may run as another user.
        programs = publish(pathlib.Path(folder), load="tests/OrleansStore.Documents.Benchmarks")
        databases = stack.enter_context(contextlib.closing(Databases("postgres", port + 30, standbys=True)))
        store = stack.enter_context(contextlib.closing(Store("dc", programs / "silo/OrleansStore.Silo", port, [])))
        databases.wait_until_ready()
        store.wait_until_ready()
        settings = [databases.connections[0], store.address, port + 21, options.documents, options.rounds, options.seconds, options.warm_up]
        client = programs / "load/OrleansStore.Documents.Benchmarks"
        sys.exit(subprocess.run([client, *map(str, settings), ",".join(options.sides), *options.loads]).returncode)
