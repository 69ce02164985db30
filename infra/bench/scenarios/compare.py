"""Measures puts and linearizable gets on systems of three processes in turn. Any error ends the run. --against selects the systems:

etcd              The Orleans engine with default settings, and etcd.
etcd-grpc         The etcd front of the Orleans engine, and etcd.
orleans           The embedded engine and the Orleans engine, both with --primary dc1.
orleans-postgres  The same, with a PostgreSQL server for each datacenter of the Orleans engine.

wrk calls dc1 over HTTP with random keys, and h2load calls the leader over gRPC with one key. Needs wrk, and for etcd also etcd, etcdctl and h2load.
--loads selects the callers: all at that one server, spread over the three servers of each system, or 1,000 at one server.
"""
import argparse, contextlib, json, pathlib, re, subprocess, sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from loads import Sample, Side, compare, summarize, wrk
from scenarios.client import Etcd, find_leader, running
from scenarios.postgres import Databases
from servers import Store, run, workspace

SIDES = {
    "etcd": [("orleans", "default"), ("etcd", "default")],
    "etcd-grpc": [("etcd-front", "default"), ("etcd", "default")],
    "orleans": [("embedded", "dc1"), ("orleans", "dc1")],
    "orleans-postgres": [("embedded", "dc1"), ("orleans-postgres", "dc1")],
}
LOADS = {"one": ["put", "get"], "spread": ["put", "get"], "1000": ["put"]}
KEY = "key-00000000"
LOAD = """
local threads = 0
function setup(thread) thread:set("id", threads); threads = threads + 1 end
function init(args)
  method, keys, value = args[1], tonumber(args[2]), args[1] == "PUT" and string.rep("v", args[3]) or nil
  math.randomseed(os.time() * 31 + id * 7919 + wrk.port)
end
function request() return wrk.format(method, string.format("/v1/kv/key-%09d", math.random(0, keys - 1)), nil, value) end
"""


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number % 128 + 128]) + varint(number // 128)


def drive(addresses: list[str], load: str, callers: int, call: Callable[[str, int], Sample]) -> Sample:
    """Runs the callers of a load. If they are spread, the latencies are those of the slowest server."""
    if load != "spread":
        return call(addresses[0], 1000 if load == "1000" else callers)
    with ThreadPoolExecutor() as pool:
        counts, p50s, p99s = zip(*pool.map(lambda address: call(address, -(-callers // len(addresses))), addresses))
    return sum(counts), max(p50s), max(p99s)


def http(addresses: list[str], case: str, seconds: int, args: argparse.Namespace) -> Sample:
    operation, load = case.split(", ")
    arguments, threads = (operation.upper(), args.keys, args.value_bytes), 1 if load == "spread" else 2
    return drive(addresses, load, args.connections, lambda address, callers: wrk(address, callers, seconds, *arguments, threads=threads))


def grpc(addresses: list[str], case: str, seconds: int, args: argparse.Namespace) -> Sample:
    def get(form: str, address: str = addresses[0]) -> bytes:
        return subprocess.check_output(["etcdctl", "--endpoints", address, "--command-timeout", "30s", "get", KEY, "-w", form])

    def call(address: str, callers: int) -> Sample:
        log = pathlib.Path(f"requests-{addresses.index(address)}")
        log.write_text("")
        streams = next(count for count in range(16, 0, -1) if callers % count == 0)  # The callers share connections, as those of a gRPC client do.
        options = f"-c {callers // streams} -m {streams} -D {seconds} -d body -H content-type:application/grpc -H te:trailers --log-file {log}"
        reports.append(run("h2load", *options.split(), f"{address}/etcdserverpb.KV/{'Put' if put else 'Range'}"))
        return summarize(log.read_text())

    # In PutRequest and RangeRequest the key is field 1, and the value is field 2.
    operation, load = case.split(", ")
    put = operation == "put"
    message = b"\x0a" + varint(len(KEY)) + KEY.encode() + (b"\x12" + varint(args.value_bytes) + b"v" * args.value_bytes if put else b"")
    pathlib.Path("body").write_bytes(len(message).to_bytes(5, "big") + message)
    before = json.loads(get("json"))["header"]["revision"]
    reports: list[str] = []
    _, p50, p99 = drive(addresses if load == "spread" else [find_leader(addresses)], load, args.connections, call)
    report = "\n".join(reports)

    # A failed gRPC call has the HTTP status 200 too. So each put must have made a revision, and each get must have received a whole response.
    count, received = (sum(map(int, re.findall(pattern, report))) for pattern in (r"(\d+) succeeded", r"\((\d+)\) data"))
    confirmed = json.loads(get("json"))["header"]["revision"] - before if put else received // (5 + min(len(get("protobuf", each)) for each in addresses))
    if confirmed < count:
        sys.exit(f"Only {confirmed} of {count} calls succeeded:\n{report}")
    return count, p50, p99


def preload(programs: pathlib.Path, store: Store, keys: int, value_bytes: int) -> None:
    options = f"--keys {keys} --value-size {value_bytes} --prefix key- --duration 1s --warm-up 0s --endpoints {store.address}"
    run(programs / "cli/ostore", "bench", "get", *options.split())


def start(stack: contextlib.ExitStack, programs: pathlib.Path, system: str, primary: str, port: int, args: argparse.Namespace) -> Side:
    if system == "etcd":
        etcd = stack.enter_context(running(Etcd(port)))
        return Side(f"etcd {run('etcd', '--version').split()[2]}", etcd, lambda case, seconds: grpc(etcd.addresses, case, seconds, args))
    placement = [] if primary == "default" else ["--primary", primary]
    title, flags = " ".join([system, *placement]), ["--buckets", str(args.buckets), *placement]
    if system == "etcd-front":
        flags += ["--etcd", f"127.0.0.1:{port // 10 + 3}{{}}"]
    if system == "orleans-postgres":
        stack.enter_context(contextlib.closing(Databases("postgres", port + 30))).apply_schema(programs / "cli/ostore")
        flags += ["--storage", "postgres", "--postgres", f"Host=127.0.0.1;Port={port // 10 + 3}{{}};Database=postgres;Username=postgres"]
    server = (args.silo or programs / "silo") / "OrleansStore.Silo"
    store = stack.enter_context(running(Store(f"{port}-", server, port, flags, embedded=system == "embedded")))
    if system == "etcd-front":
        return Side(title, store, lambda case, seconds: grpc([f"http://127.0.0.1:{port + 30 + i}" for i in (1, 2, 3)], case, seconds, args))
    preload(programs, store, args.keys, args.value_bytes)
    return Side(title, store, lambda case, seconds: http(store.addresses, case, seconds, args))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--against", choices=SIDES, default="etcd")
    parser.add_argument("--loads", nargs="+", choices=LOADS, default=["one"])
    parser.add_argument("--primary", metavar="DC|ring|default", help="measure only this placement of the leaders")
    parser.add_argument("--silo", type=lambda path: pathlib.Path(path).resolve(), help="a folder with another published server")
    parser.add_argument("--first-port", type=int, default=15100, help="a multiple of 10")
    for name, default in (("connections", 64), ("seconds", 4), ("rounds", 5), ("value-bytes", 256), ("keys", 100_000), ("buckets", 64), ("warm-up", 12)):
        parser.add_argument(f"--{name}", type=int, default=default)
    args = parser.parse_args()
    with workspace() as programs, contextlib.ExitStack() as stack:
        pathlib.Path("load.lua").write_text(LOAD)
        sides: list[Side] = []
        for system, primary in dict.fromkeys((system, args.primary or primary) for system, primary in SIDES[args.against]):
            sides.append(start(stack, programs, system, primary, args.first_port + 40 * len(sides), args))
        for load in args.loads:
            for side in reversed(sides):
                # The store compiles its code, and needs 10 s to move its leaders. etcd does neither.
                warm_up = args.warm_up if isinstance(side.servers, Store) else min(4, args.warm_up)
                side.load(f"get, {load}", warm_up // 4 + 1)
                side.load(f"put, {load}", warm_up)
            compare(sides, [f"{operation}, {load}" for operation in LOADS[load]], args.rounds, args.seconds)
