"""Measures puts on three datacenters of several silos, each datacenter on a PostgreSQL server of its own. Prints the medians of the rounds.

  infra/bench/run.py postgres                          publishes and measures this checkout
  infra/bench/run.py postgres before after             measures two published builds in turn

A side is a command line: environment variables, a folder, and flags for the silos. The folder has the published server in silo/ and the tool in cli/.
All sides stay up during the whole run. wrk sends puts of 256 bytes for random keys to the silos of dc1, and each silo gets the same number of callers.
Any error ends the run. Needs wrk and PostgreSQL.
"""
import argparse, concurrent.futures, contextlib, glob, os, pathlib, re, shlex, shutil, signal, statistics, subprocess, sys, tempfile, time

from servers import Servers, processor_seconds, publish, run

LOAD = """
local value = string.rep("v", 256)
function init() math.randomseed(os.time() + wrk.port) end
function request() return wrk.format("PUT", string.format("/v1/kv/key-%%08d", math.random(%d)), nil, value) end
"""
UNITS = {"us": 0.001, "ms": 1, "s": 1000}
DATACENTERS = (1, 2, 3)


def program(name):
    found = shutil.which(name, path=os.pathsep.join([os.environ["PATH"], *sorted(glob.glob("/usr/lib/postgresql/*/bin"), reverse=True)]))
    return found or sys.exit(f"{name} is not installed. The package postgresql has it.")


def unprivileged(*command):
    """PostgreSQL refuses to run as root."""
    return ["setpriv", "--reuid=nobody", "--clear-groups", *command] if os.getuid() == 0 else list(command)


class Databases(Servers):
    """A PostgreSQL server with default settings for each datacenter, on the ports from port + 1 to port + 3."""

    def __init__(self, name, port, standbys=False):
        os.mkdir(name)
        if os.getuid() == 0:
            shutil.chown(name, "nobody")
        run(*unprivileged(program("initdb"), "-D", f"{name}/1", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync"))
        for i in DATACENTERS[1:]:
            run("cp", "-a", f"{name}/1", f"{name}/{i}")
            if standbys:
                pathlib.Path(f"{name}/{i}/standby.signal").touch()
                pathlib.Path(f"{name}/{i}/postgresql.auto.conf").write_text(f"primary_conninfo = 'host=127.0.0.1 port={port + 1} user=postgres'\n")
        if standbys:
            settings = "synchronous_standby_names = 'ANY 1 (*)'\nshared_buffers = 256MB\nwal_keep_size = 1GB\n"
            pathlib.Path(f"{name}/1/postgresql.auto.conf").write_text(settings)
        self.ports = [port + i for i in DATACENTERS]
        self.connections = [f"Host=127.0.0.1;Port={port};Database=postgres;Username=postgres" for port in self.ports]
        listen = ["-c", "listen_addresses=127.0.0.1", "-c", "unix_socket_directories="]
        super().__init__(name, [unprivileged(program("postgres"), "-D", f"{name}/{i}", "-p", f"{port + i}", *listen) for i in DATACENTERS], [])

    def wait_until_ready(self, trust=None):
        deadline = time.monotonic() + 60
        for port in self.ports:
            while subprocess.run([program("pg_isready"), "-q", "-h", "127.0.0.1", "-p", f"{port}"]).returncode != 0:
                if time.monotonic() > deadline:
                    sys.exit(f"PostgreSQL on port {port} is not ready:\n{pathlib.Path(f'{self.name}1.log').read_text()}")
                time.sleep(0.1)

    def apply_schema(self, tool):
        self.wait_until_ready()
        for connection in self.connections:
            run(tool, "schema", "apply", "--postgres", connection)

    def processor_seconds(self):
        """Includes the backends. When one ends, the kernel adds its time to that of its parent's children."""
        servers, ticks = {process.pid for process in self.processes}, 0
        for path in glob.glob("/proc/[0-9]*/stat"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                fields = pathlib.Path(path).read_text().rpartition(")")[2].split()
                if servers & {int(path.split("/")[2]), int(fields[1])}:
                    ticks += sum(map(int, fields[11:15]))
        return ticks / os.sysconf("SC_CLK_TCK")

    def close(self):
        # SIGKILL would leave the backends and the shared memory behind.
        for process in self.processes:
            process.send_signal(signal.SIGQUIT)
            process.wait()


class Silos(Servers):
    """The silos of all datacenters, on the ports from port + 10 to port + 99."""

    def __init__(self, name, server, port, flags, environment, databases, count):
        offsets = {i: range(port + 1 + 9 * i, port + 1 + 9 * i + count) for i in DATACENTERS}
        commands = []
        for i, connection in zip(DATACENTERS, databases.connections):
            remotes = ",".join(f"dc{j}=127.0.0.1:{offset + 60}" for j in DATACENTERS if j != i for offset in offsets[j])
            storage = ["--clustering", "postgres", "--storage", "postgres", "--postgres", connection, "--data", f"data-{name}"]
            for offset in offsets[i]:
                ports = ["--http", f"127.0.0.1:{offset}", "--silo-port", f"{offset + 30}", "--gateway-port", f"{offset + 60}"]
                commands.append([server, "--engine", "orleans", "--datacenter", f"dc{i}", "--remotes", remotes, *ports, *storage, *flags])
        self.addresses = [f"http://127.0.0.1:{offset}" for offset in offsets[1]]
        super().__init__(name, commands, [f"http://127.0.0.1:{offset}/health/ready" for i in DATACENTERS for offset in offsets[i]], environment)


def start(running, number, side, origin, port, count):
    words = shlex.split(side)
    environment = dict(word.split("=", 1) for word in words if re.match(r"[A-Za-z_]\w*=", word))
    folder, *flags = words[len(environment):]
    databases = running.enter_context(contextlib.closing(Databases(f"postgres{number}-", port)))
    databases.apply_schema(origin / folder / "cli/ostore")
    server = origin / folder / "silo/OrleansStore.Silo"
    silos = running.enter_context(contextlib.closing(Silos(f"silo{number}-", server, port, flags, environment, databases, count)))
    silos.wait_until_ready()
    return silos, databases


def measure(silos, databases, callers, seconds):
    """Returns puts per second, p50 and p99 in ms at the slowest silo, and the microseconds of processor time for a put in the silos and in PostgreSQL."""
    before = processor_seconds(silos.processes), databases.processor_seconds()
    addresses = silos.addresses[:callers]
    load = ["wrk", "-t1", f"-c{callers // len(addresses)}", f"-d{seconds}s", "--timeout", "30s", "--latency", "-s", "put.lua"]
    with concurrent.futures.ThreadPoolExecutor(len(addresses)) as pool:
        reports = list(pool.map(lambda address: run(*load, address), addresses))
    after = processor_seconds(silos.processes), databases.processor_seconds()
    for report in reports:
        if "Socket errors" in report or "Non-2xx" in report:
            sys.exit(f"The load had errors:\n{report}")
    count = sum(int(re.search(r"(\d+) requests in", report)[1]) for report in reports)
    latencies = ([float(number) * UNITS[unit] for number, unit in re.findall(r"(?:50|99)%\s+([\d.]+)(\w+)", report)] for report in reports)
    return count / seconds, *map(max, zip(*latencies)), *((end - begin) * 1e6 / count for begin, end in zip(before, after))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("sides", nargs="*", metavar="SIDE")
    parser.add_argument("--silos", type=int, choices=range(1, 10), default=2, metavar="1..9", help="silos per datacenter")
    parser.add_argument("--callers", type=int, nargs="+", default=[64], help="one series of rounds for each number")
    parser.add_argument("--keys", type=int, default=20_000)
    parser.add_argument("--seconds", type=int, default=4)
    parser.add_argument("--warm-up", type=int, default=30, help="the seconds of puts before the first round")
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--first-port", type=int, default=15600, help="each side uses 100 ports")
    args = parser.parse_args()
    origin, results = pathlib.Path.cwd(), {}
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), contextlib.ExitStack() as running:
        os.chmod(folder, 0o755)
        pathlib.Path("put.lua").write_text(LOAD % args.keys)
        sides, stores = args.sides or [str(publish(pathlib.Path(folder, "build")))], []
        for number, side in enumerate(sides):
            stores.append(start(running, number, side, origin, args.first_port + 100 * number, args.silos))
            measure(*stores[-1], 64, args.warm_up)
        for callers in args.callers:
            for _ in range(args.rounds):
                for number, store in enumerate(stores):
                    results.setdefault((callers, number), []).append(measure(*store, callers, args.seconds))
    print("| callers | side | puts/s | range | p50 ms | p99 ms | µs in the silos | µs in PostgreSQL |\n|---|---|---|---|---|---|---|---|")
    for (callers, number), rounds in results.items():
        rate, p50, p99, silos, postgres = (statistics.median(column) for column in zip(*rounds))
        spread = f"{min(rounds)[0]:.0f} to {max(rounds)[0]:.0f}"
        print(f"| {callers} | {sides[number]} | {rate:.0f} | {spread} | {p50:.1f} | {p99:.1f} | {silos:.0f} | {postgres:.0f} |")
