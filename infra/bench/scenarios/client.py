"""Measures puts through the .NET client beside dotnet-etcd on etcd, or the time of an import.

  infra/bench/run.py client puts [--rounds R] [--seconds S] [--warm-up S] [--callers N] [--sides A,B] [--primary DC] [--bin DIR] [--first-port P]
  infra/bench/run.py client import [--rounds R] [--records N] [--bin DIR] [--first-port P]

The store has three processes of the Orleans engine with default settings, and etcd has three members. Values have 256 bytes.

puts    Each round runs the sides in turn, in a rotating order, each in a new client process. The sides are `default` (the client as it comes, with all
        three addresses), `plain` (without multiplexing and leader routing) and `etcd` (dotnet-etcd, connected to the leader). Idle servers keep running.
import  Each round imports the same file into a new store, and counts the records afterwards.

Needs the .NET SDK, and for the side `etcd` the programs etcd and etcdctl. --bin names a folder with published copies of the server, the command line and
tests/OrleansStore.Client.Benchmarks in silo/, cli/ and load/; by default they are published now.
"""
import argparse, base64, contextlib, json, os, pathlib, shutil, statistics, sys, tempfile, time

from servers import Servers, Store, processor_seconds, publish, run


class Etcd(Servers):
    """Three members of etcd. They use the ports from port + 1 to port + 13, and dial each other's ports plus proxy_offset."""

    def __init__(self, port, proxy_offset=0):
        self.addresses, listeners, peers = ([f"http://127.0.0.1:{first + i}" for i in (1, 2, 3)] for first in (port, port + 10, port + 10 + proxy_offset))
        cluster = ",".join(f"m{i}={peer}" for i, peer in enumerate(peers))
        commands = [
            ["etcd", "--name", f"m{i}", "--data-dir", f"data-etcd{i}", "--log-level", "error", "--quota-backend-bytes", str(8 << 30), "--initial-cluster", cluster,
             "--listen-client-urls", address, "--advertise-client-urls", address, "--listen-peer-urls", listener, "--initial-advertise-peer-urls", peer]
            for i, (address, listener, peer) in enumerate(zip(self.addresses, listeners, peers))]
        super().__init__("etcd", commands, [f"{address}/health" for address in self.addresses])


def find_leader(addresses):
    members = json.loads(run("etcdctl", "--endpoints", ",".join(addresses), "endpoint", "status", "-w", "json"))
    return next(member["Endpoint"] for member in members if member["Status"]["leader"] == member["Status"]["header"]["member_id"])


@contextlib.contextmanager
def running(servers):
    with contextlib.closing(servers):
        servers.wait_until_ready()
        yield servers


def start_store(name, programs, arguments):
    return running(Store(name, programs / "silo/OrleansStore.Silo", arguments.first_port, ["--primary", arguments.primary] if arguments.primary else []))


def measure_puts(programs, arguments):
    sides = arguments.sides.split(",")
    with contextlib.ExitStack() as stack:
        store = stack.enter_context(start_store("store", programs, arguments))
        etcd = stack.enter_context(running(Etcd(arguments.first_port + 30))) if "etcd" in sides else None
        results = {side: [] for side in sides}
        for number in range(arguments.rounds):
            for side in sides[number % len(sides):] + sides[:number % len(sides)]:
                addresses = find_leader(etcd.addresses) if side == "etcd" else ",".join(store.addresses)
                numbers = (arguments.callers, arguments.warm_up, arguments.seconds)
                rate, latency, processor = map(float, run(programs / "load/OrleansStore.Client.Benchmarks", side, addresses, *map(str, numbers)).split())
                results[side].append((rate, latency, processor))
                print(f"round {number + 1}, {side}: {rate:.0f} puts/s, p50 {latency / 1000:.2f} ms, {processor:.0f} µs in the client", file=sys.stderr)

    print("| side | puts/s | p50 | processor time of the client per put | beside etcd |\n|---|---|---|---|---|")
    for side, rounds in results.items():
        rate, latency, processor = map(statistics.median, zip(*rounds))
        ratio = f"{statistics.median(own[0] / other[0] for own, other in zip(rounds, results['etcd'])):.2f}" if etcd else ""
        print(f"| {side} | {rate:,.0f} | {latency / 1000:.2f} ms | {processor:.0f} µs | {ratio} |")


def measure_import(programs, arguments):
    with open("records.ndjson", "w") as file:
        for number in range(arguments.records):
            file.write(f'{{"key":"key-{number:08d}","value":"{base64.b64encode(os.urandom(256)).decode()}"}}\n')

    times = []
    for number in range(arguments.rounds):
        with start_store("import", programs, arguments) as store:
            ostore = lambda *words: run(programs / "cli/ostore", *words, "--endpoints", store.address, "--timeout", "30s", "--output", "json")
            before, own, began = processor_seconds(store.processes), sum(os.times()[2:4]), time.monotonic()
            ostore("import", "records.ndjson", "--expect", str(arguments.records))
            times.append(time.monotonic() - began)
            servers, own = processor_seconds(store.processes) - before, sum(os.times()[2:4]) - own
            if (found := json.loads(ostore("export", os.devnull, "--overwrite"))["records"]) != arguments.records:
                sys.exit(f"The store has {found} records, not {arguments.records}.")
        shutil.rmtree("data-import")
        print(f"round {number + 1}: {times[-1]:.1f} s; processor time: {servers:.1f} s in the servers, {own:.1f} s in ostore", file=sys.stderr)
    print(f"import of {arguments.records:,} records: {statistics.median(times):.1f} s")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("measure", choices=["puts", "import"])
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=10)
    parser.add_argument("--warm-up", type=int, default=8)
    parser.add_argument("--callers", type=int, default=64)
    parser.add_argument("--sides", default="default,plain,etcd")
    parser.add_argument("--primary")
    parser.add_argument("--records", type=int, default=1_000_000)
    parser.add_argument("--bin", type=pathlib.Path)
    parser.add_argument("--first-port", type=int, default=20400)
    arguments = parser.parse_args()
    programs = arguments.bin and arguments.bin.resolve()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        if not programs:
            programs = publish(pathlib.Path(folder), load="tests/OrleansStore.Client.Benchmarks")
        (measure_puts if arguments.measure == "puts" else measure_import)(programs, arguments)
