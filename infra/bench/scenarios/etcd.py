"""Gives etcd and the store the same keys, values and callers, on three processes each, and measures them in turn. Any error ends the run.

Callers use etcd's leader or dc1, unless the name of the load ends in -all. The side "rest" is the store's REST API, and "front" is its etcd front.
A ratio is the median over the rounds, reduced by the share of events that watchers did not receive. Needs etcd, etcdctl, g++ and libnghttp2-dev.
"""
import argparse, contextlib, dataclasses, json, os, pathlib, random, resource, statistics, subprocess, sys, time
from collections.abc import Callable
from typing import NamedTuple

from delays import delayed
from scenarios.client import Etcd, find_leader, running
from servers import ROOT, Servers, Store, run, workspace
from workloads import MARK, Load, Records, Request, list_loads

PROXY_OFFSET = 500
BUSY_CALLERS = 16
IDLE_CORES = 0.3
SMALL = Records(20_000, 256)
RECORDS_PER_TRANSACTION, TRANSACTIONS_PER_FILE, LOADING_CALLERS = 100, 1000, 8


class Result(NamedTuple):
    done: int
    rate: float
    p50: float
    p99: float
    marks: int


class Round(NamedTuple):
    result: Result
    processor_seconds: float
    delivered: float
    written_bytes: float


def prepare(name: str, count: int, make: Callable[[int], Request]) -> None:
    """Writes the requests in the format of the driver, for both protocols."""
    requests = [make(number) for number in range(count)]
    calls = [f"/etcdserverpb.{each.method}\0".encode() + len(each.message).to_bytes(5, "big") + each.message for each in requests]
    encoded = {"rest": [each.rest for each in requests], "grpc": calls}
    for protocol, bodies in encoded.items():
        pathlib.Path(f"{name}.{protocol}").write_bytes(b"".join(len(body).to_bytes(4, sys.byteorder) + body for body in bodies))


def count_written_bytes() -> int:
    """Returns the bytes that the device of the current folder has written, or 0 if the folder has no device."""
    device = os.stat(".").st_dev
    counters = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
    return 512 * int(counters.read_text().split()[6]) if counters.exists() else 0


def collect(drivers: list[subprocess.Popen[bytes]]) -> Result:
    """Adds up the counts and the rates. The latencies are those of the slowest server."""
    parts = [json.loads(driver.communicate()[0]) for driver in drivers]
    if errors := sum(part["errors"] for part in parts):
        sys.exit(f"{errors} requests failed.")
    return Result(
        sum(part["done"] for part in parts), sum(part["done"] / part["seconds"] for part in parts), max(part["p50"] for part in parts),
        max(part["p99"] for part in parts), sum(part["marks"] for part in parts))


@dataclasses.dataclass
class Side:
    name: str
    servers: Servers
    find_ports: Callable[[], list[int]]  # The first port is the one that single callers use.

    def drive(self, requests: str, callers: int, seconds: float, is_spread: bool = False, mark: str | None = None) -> list[subprocess.Popen[bytes]]:
        ports = self.find_ports()[:3 if is_spread else 1]
        protocol = "rest" if self.name.startswith("rest") else "grpc"
        arguments = [f"{callers // len(ports)}", f"{seconds}", f"{requests}.{protocol}", protocol, *([mark] if mark else [])]
        return [subprocess.Popen(["./drive", f"{port}", *arguments], stdout=subprocess.PIPE) for port in ports]

    def settle(self) -> None:
        """Waits until the servers are idle, so that the work which they have put off counts for them and not against the next side."""
        for _ in range(40):
            before = self.servers.processor_seconds()
            time.sleep(0.25)
            if self.servers.processor_seconds() - before < 0.25 * IDLE_CORES:
                return

    def measure(self, load: Load, seconds: int) -> Round:
        watchers = self.drive("watch", load.watchers.callers, 120, mark=MARK) if load.watchers else []
        time.sleep(1 if watchers else 0)
        self.settle()
        before, written = self.servers.processor_seconds(), count_written_bytes()
        writers = self.drive("puts", BUSY_CALLERS, seconds, load.is_spread) if load.is_busy else []
        result = collect(self.drive("load", load.callers, seconds, load.is_spread))
        if writers:
            collect(writers)
        self.settle()
        used = (self.servers.processor_seconds() - before) / result.done
        written = count_written_bytes() - written
        for watcher in watchers:
            watcher.terminate()
        delivered = collect(watchers).marks / result.done / load.watchers.per_put if load.watchers else 1
        self.settle()
        return Round(result, used, min(1, delivered), written / result.done)


def start(stack: contextlib.ExitStack, programs: pathlib.Path, args: argparse.Namespace) -> list[Side]:
    etcd_port, offset = args.first_port, PROXY_OFFSET if args.rtt else 0
    ports = {buckets: args.first_port + 40 * number for number, buckets in enumerate(args.buckets, 1)}
    if args.rtt:
        peers = [etcd_port + 10, *(port + 20 for port in ports.values())]
        stack.enter_context(delayed([first + i for first in peers for i in (1, 2, 3)], offset, args.rtt / 1000))
    etcd = stack.enter_context(running(Etcd(etcd_port, offset)))

    def leader_first() -> list[int]:
        leader = find_leader(etcd.addresses)
        return [int(address.rsplit(":", 1)[1]) for address in sorted(etcd.addresses, key=lambda address: address != leader)]

    sides, server = [Side("etcd", etcd, leader_first)], (args.silo or programs / "silo") / "OrleansStore.Silo"
    for buckets, port in ports.items():
        flags = ["--buckets", buckets, "--etcd", f"127.0.0.1:{port // 10 + 3}{{}}"]
        store = stack.enter_context(running(Store(f"store-{buckets}-", server, port, flags, proxy_offset=offset)))
        if "rest" in args.sides:
            sides.append(Side(f"rest {buckets}", store, [port + i for i in (1, 2, 3)].copy))
        if "front" in args.sides and buckets == args.buckets[0]:
            sides.append(Side("front", store, [port + 30 + i for i in (1, 2, 3)].copy))
    return sides


def fill(sides: list[Side], records: Records) -> None:
    """Stores all records in transactions. The sides take turns, and the time that each needs to settle does not count."""
    seconds = [0.0] * len(sides)
    for numbers in in_batches(range(records.count), RECORDS_PER_TRANSACTION * TRANSACTIONS_PER_FILE):
        transactions = in_batches(numbers, RECORDS_PER_TRANSACTION)
        prepare("fill", len(transactions), lambda index: records.put_all(transactions[index]))
        for index, side in enumerate(sides):
            result = collect(side.drive("fill", LOADING_CALLERS, seconds=0))
            seconds[index] += result.done / result.rate
            side.settle()
    for side, needed in zip(sides, seconds):
        print(f"{'loading':17} {side.name:9} {records.count / needed:6.0f}/s  ratio {seconds[0] / needed:.2f}", flush=True)


def in_batches(numbers: range, size: int) -> list[range]:
    return [numbers[first:first + size] for first in range(0, len(numbers), size)]


def compare(name: str, load: Load, sides: list[Side], args: argparse.Namespace) -> None:
    random.seed(name)
    prepare("load", load.variants, load.request)
    if load.watchers:
        prepare("watch", load.watchers.callers, load.watchers.request)
    for side in sides[1:]:
        side.measure(load, args.warm_up)
    rounds = [[side.measure(load, args.seconds) for side in sides] for _ in range(args.rounds)]
    for index, side in enumerate(sides):
        own = [each[index] for each in rounds]
        ratios = [mine.result.rate * mine.delivered / each[0].result.rate for mine, each in zip(own, rounds)]
        rate, p50, p99 = map(statistics.median, zip(*((each.result.rate, each.result.p50, each.result.p99) for each in own)))
        used = statistics.median(each.processor_seconds for each in own)
        written = statistics.mean(each.written_bytes for each in own)
        pages = max(int(pathlib.Path(f"/proc/{process.pid}/statm").read_text().split()[1]) for process in side.servers.processes)
        print(
            f"{name:17} {side.name:9} {rate:6.0f}/s  ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})  "
            f"p50 {p50:6.1f} ms  p99 {p99:6.1f} ms  processor {used * 1e6:6.0f} µs  written {written:8.0f} B  "
            f"resident {pages * resource.getpagesize() >> 20} MiB", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--loads", nargs="+", choices=list_loads(SMALL), default=list(list_loads(SMALL)))
    parser.add_argument("--records", type=int, default=SMALL.count, help="at least 1,000")
    parser.add_argument("--value-bytes", type=int, default=SMALL.value_bytes)
    parser.add_argument("--sides", nargs="+", choices=["rest", "front"], default=["rest"])
    parser.add_argument("--rtt", type=int, default=0, help="the round trip between the servers in milliseconds")
    parser.add_argument("--silo", type=lambda path: pathlib.Path(path).resolve(), help="a folder with another published server")
    parser.add_argument("--buckets", nargs="+", default=["auto", "64"], help="one store for each value of the server's flag")
    parser.add_argument("--first-port", type=int, default=15100, help="a multiple of 10")
    for name, default in (("rounds", 7), ("seconds", 2), ("warm-up", 6), ("first-warm-up", 30)):
        parser.add_argument(f"--{name}", type=int, default=default)
    args = parser.parse_args()
    if args.records < 1000:
        parser.error("--records must be at least 1,000.")
    records = Records(args.records, args.value_bytes)
    loads = list_loads(records)
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with workspace(args.silo) as programs, contextlib.ExitStack() as stack:
        run("g++", "-O2", "-std=c++20", "-o", "drive", ROOT / "infra/bench/drive.cpp", "-lnghttp2")
        prepare("puts", loads["put"].variants, loads["put"].request)
        sides = start(stack, programs, args)
        fill(sides, records)
        for side in sides:
            # The store compiles its code, and needs 10 s to move its leaders. etcd does neither.
            collect(side.drive("puts", 512 if args.rtt else loads["put"].callers, 8 if side.name == "etcd" else args.first_warm_up))
        for name in args.loads:
            compare(name, loads[name], sides, args)
