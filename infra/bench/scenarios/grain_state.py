"""Measures WriteStateAsync and ReadStateAsync of 256 bytes in one Orleans silo, with each storage provider in turn. Prints the medians of the rounds.

http     OrleansStore.Orleans over HTTP. The store has three datacenters, each a process on the Orleans engine, and dc1 leads all buckets.
in-silo  The same, but dc1 runs inside the application's silo.
adonet   Microsoft.Orleans.Persistence.AdoNet on PostgreSQL with default settings and one synchronous standby.

On every side, a write is on two disks before it is acknowledged. Each measurement follows a warm-up of the same length, and any error ends the run.
Needs Linux, the .NET SDK and PostgreSQL.
"""
import argparse, contextlib, glob, os, pathlib, shutil, statistics, subprocess, sys, tempfile, time

from servers import ROOT, Store, publish, run

SIDES = ("http", "in-silo", "adonet")


def publish_programs(folder):
    publish(folder, application="tests/OrleansStore.Grains.Benchmarks")
    return folder / "silo/OrleansStore.Silo", folder / "application/OrleansStore.Grains.Benchmarks"


@contextlib.contextmanager
def store(side, server, port):
    servers = Store(side, server, port, ["--primary", "dc1"], first=1 if side == "http" else 2)
    try:
        if side == "http":
            servers.wait_until_ready()
            yield [port + 31, port + 32, side, servers.address]
        else:
            yield [port + 11, port + 21, side, port + 22, port + 23]
    finally:
        servers.close()


def wait_for(condition, check):
    deadline = time.monotonic() + 60
    while not check():
        if time.monotonic() > deadline:
            sys.exit(f"After a minute, it is not true that {condition}:\n{pathlib.Path('postgres.log').read_text()}")
        time.sleep(0.2)


@contextlib.contextmanager
def postgres(port, scripts):
    programs = pathlib.Path(shutil.which("initdb") or max(glob.glob("/usr/lib/postgresql/*/bin/initdb"), default=None) or sys.exit("PostgreSQL is missing."))
    programs, folder, processes = programs.resolve().parent, pathlib.Path("postgres").resolve(), []
    owner = {"user": "nobody"} if os.geteuid() == 0 else {}  # PostgreSQL refuses to run as root.
    folder.mkdir()
    if owner:
        shutil.chown(folder, **owner)
    primary = ["-h", "127.0.0.1", "-p", str(port + 1), "-U", "postgres"]

    def start(name, number, *settings):
        with open("postgres.log", "a") as log:
            command = [programs / "postgres", "-D", folder / name, "-p", str(port + number), "-h", "127.0.0.1", "-k", folder, *settings]
            processes.append(subprocess.Popen(command, stdout=log, stderr=log, **owner))

    def query(statement):
        return subprocess.run([programs / "psql", *primary, "-Atc", statement], capture_output=True, text=True).stdout.strip()

    try:
        run(programs / "initdb", "-D", folder / "primary", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", **owner)
        start("primary", 1, "-c", "synchronous_standby_names=*")
        wait_for("the primary serves", lambda: query("SELECT 1") == "1")
        run(programs / "pg_basebackup", *primary, "-D", folder / "standby", "-R", "-c", "fast", **owner)
        start("standby", 2)
        wait_for("the standby is synchronous", lambda: query("SELECT sync_state FROM pg_stat_replication") == "sync")
        for script in scripts:
            run(programs / "psql", *primary, "-v", "ON_ERROR_STOP=1", "-f", script)
        yield [port + 31, port + 32, "adonet", f"Host=127.0.0.1;Port={port + 1};Username=postgres;GSS Encryption Mode=Disable"]
    finally:
        for process in reversed(processes):
            process.terminate()
            process.wait()


def measure(side, server, application, options):
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        os.chmod(folder, 0o755)
        with postgres(options.port, options.scripts) if side == "adonet" else store(side, server, options.port) as provider:
            output = run(application, "state", *map(str, [options.seconds, options.grains, *provider]))
    return {operation: [float(figure) for figure in figures] for operation, *figures in map(str.split, output.splitlines())}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    path = lambda text: pathlib.Path(text).resolve()
    parser.add_argument("--seconds", type=int, default=10, help="the length of each measurement; default 10")
    parser.add_argument("--rounds", type=int, default=3, help="default 3")
    parser.add_argument("--grains", type=int, default=64, help="the grains that call their provider at the same time; default 64")
    parser.add_argument("--port", type=int, default=15600, help="the 32 ports after this one are used; default 15600")
    parser.add_argument("--programs", type=path, nargs=2, metavar=("SERVER", "APPLICATION"), help="use these executables instead of publishing them")
    parser.add_argument(
        "--scripts", type=path, nargs="+", metavar="SQL", default=[ROOT / "tests/OrleansStore.Orleans.Tests/Support/adonet.sql"],
        help="the schema of the ADO.NET provider, such as PostgreSQL-Main.sql and PostgreSQL-Persistence.sql of Orleans; default: an equivalent from the tests")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        server, application = options.programs or publish_programs(pathlib.Path(folder))
        rounds = {side: [] for side in SIDES}
        for number in range(1, options.rounds + 1):
            for side in SIDES:
                rounds[side].append(measure(side, server, application, options))
                print(f"round {number} {side}: {rounds[side][-1]}", file=sys.stderr)
    print("| operation | provider | calls/s | p50 ms | p99 ms | rate against adonet |\n|---|---|---|---|---|---|")
    for operation in ("write", "read"):
        medians = {side: [statistics.median(column) for column in zip(*(result[operation] for result in rounds[side]))] for side in SIDES}
        for side, (rate, p50, p99) in medians.items():
            print(f"| {operation} | {side} | {rate:.0f} | {p50:.2f} | {p99:.2f} | {rate / medians['adonet'][0]:.2f} |")
