"""Gives etcd and the store the same keys, values and callers, on three processes each, and measures them in turn. Any error ends the run.

Callers use etcd's leader or dc1, unless the name of the load ends in -all. The side "rest" is the store's REST API, and "front" is its etcd front.
A ratio is the median over the rounds, reduced by the share of events that watchers did not receive. Needs etcd, etcdctl, g++ and libnghttp2-dev.
"""
import argparse, contextlib, dataclasses, json, pathlib, random, resource, statistics, subprocess, sys, time
from collections.abc import Callable
from typing import NamedTuple

from delays import delayed
from scenarios.client import Etcd, find_leader, running
from servers import ROOT, Servers, Store, run, workspace
from workloads import FILL, KEYS, LOADS, MARK, Load, Request

PROXY_OFFSET = 500
BUSY_CALLERS = 16
IDLE_CORES = 0.3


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


def prepare(name: str, count: int, make: Callable[[int], Request]) -> None:
    """Writes the requests in the format of the driver, for both protocols."""
    requests = [make(number) for number in range(count)]
    pathlib.Path(f"{name}.method").write_text(f"/etcdserverpb.{requests[0].method}")
    encoded = {"rest": [each.rest for each in requests], "grpc": [len(each.message).to_bytes(5, "big") + each.message for each in requests]}
    for protocol, bodies in encoded.items():
        pathlib.Path(f"{name}.{protocol}").write_bytes(b"".join(len(body).to_bytes(4, sys.byteorder) + body for body in bodies))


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
        source = [f"{requests}.rest", "-"] if self.name.startswith("rest") else [f"{requests}.grpc", pathlib.Path(f"{requests}.method").read_text()]
        arguments = [f"{callers // len(ports)}", f"{seconds}", *source, *([mark] if mark else [])]
        return [subprocess.Popen(["./drive", f"{port}", *arguments], stdout=subprocess.PIPE) for port in ports]

    def settle(self) -> None:
        """Waits until the servers are idle, so that the work which they have put off counts for them and not against the next side."""
        for _ in range(40):
            before = self.servers.processor_seconds()
            time.sleep(0.25)
            if self.servers.processor_seconds() - before < 0.25 * IDLE_CORES:
                return

    def fill(self, seconds: int, callers: int) -> None:
        while collect(self.drive("fill", callers, seconds)).done < KEYS:
            seconds *= 2

    def measure(self, load: Load, seconds: int) -> Round:
        watchers = self.drive("watch", load.watchers.callers, 120, mark=MARK) if load.watchers else []
        time.sleep(1 if watchers else 0)
        self.settle()
        before = self.servers.processor_seconds()
        writers = self.drive("fill", BUSY_CALLERS, seconds, load.is_spread) if load.is_busy else []
        result = collect(self.drive("load", load.callers, seconds, load.is_spread))
        if writers:
            collect(writers)
        self.settle()
        used = (self.servers.processor_seconds() - before) / result.done
        for watcher in watchers:
            watcher.terminate()
        delivered = collect(watchers).marks / result.done / load.watchers.per_put if load.watchers else 1
        self.settle()
        return Round(result, used, min(1, delivered))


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


def compare(name: str, sides: list[Side], args: argparse.Namespace) -> None:
    load = LOADS[name]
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
        pages = max(int(pathlib.Path(f"/proc/{process.pid}/statm").read_text().split()[1]) for process in side.servers.processes)
        print(
            f"{name:17} {side.name:9} {rate:6.0f}/s  ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})  "
            f"p50 {p50:6.1f} ms  p99 {p99:6.1f} ms  processor {used * 1e6:6.0f} µs  resident {pages * resource.getpagesize() >> 20} MiB", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--loads", nargs="+", choices=LOADS, default=list(LOADS))
    parser.add_argument("--sides", nargs="+", choices=["rest", "front"], default=["rest"])
    parser.add_argument("--rtt", type=int, default=0, help="the round trip between the servers in milliseconds")
    parser.add_argument("--silo", type=lambda path: pathlib.Path(path).resolve(), help="a folder with another published server")
    parser.add_argument("--buckets", nargs="+", default=["auto", "64"], help="one store for each value of the server's flag")
    parser.add_argument("--first-port", type=int, default=15100, help="a multiple of 10")
    for name, default in (("rounds", 7), ("seconds", 2), ("warm-up", 6), ("first-warm-up", 30)):
        parser.add_argument(f"--{name}", type=int, default=default)
    args = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with workspace(args.silo) as programs, contextlib.ExitStack() as stack:
        run("g++", "-O2", "-std=c++20", "-o", "drive", ROOT / "infra/bench/drive.cpp", "-lnghttp2")
        prepare("fill", FILL.variants, FILL.request)
        sides = start(stack, programs, args)
        for side in sides:
            # The store compiles its code, and needs 10 s to move its leaders. etcd does neither.
            side.fill(8 if side.name == "etcd" else args.first_warm_up, callers=512 if args.rtt else FILL.callers)
        for name in args.loads:
            compare(name, sides, args)
