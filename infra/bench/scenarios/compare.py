"""Measures puts and linearizable gets on both engines in turn. Any error ends the run. --against selects the systems:

orleans           The embedded engine and the Orleans engine, both with --primary dc1.
orleans-postgres  The same, with a PostgreSQL server for each datacenter of the Orleans engine.

It needs wrk, which calls dc1 over HTTP with random keys. The scenario etcd compares the store with etcd, and compare.sh --against etcd runs it.
--loads selects the callers: all at that one server, spread over the three servers of each system, or 1,000 at one server.
"""
import argparse, contextlib, pathlib
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from loads import Sample, Side, compare, wrk
from scenarios.client import running
from scenarios.postgres import Databases
from servers import Store, run, workspace

SIDES = {
    "orleans": [("embedded", "dc1"), ("orleans", "dc1")],
    "orleans-postgres": [("embedded", "dc1"), ("orleans-postgres", "dc1")],
}
LOADS = {"one": ["put", "get"], "spread": ["put", "get"], "1000": ["put"]}
LOAD = """
local threads = 0
function setup(thread) thread:set("id", threads); threads = threads + 1 end
function init(args)
  method, keys, value = args[1], tonumber(args[2]), args[1] == "PUT" and string.rep("v", args[3]) or nil
  math.randomseed(os.time() * 31 + id * 7919 + wrk.port)
end
function request() return wrk.format(method, string.format("/v1/kv/key-%09d", math.random(0, keys - 1)), nil, value) end
"""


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


def preload(programs: pathlib.Path, store: Store, keys: int, value_bytes: int) -> None:
    options = f"--keys {keys} --value-size {value_bytes} --prefix key- --duration 1s --warm-up 0s --endpoints {store.address}"
    run(programs / "cli/ostore", "bench", "get", *options.split())


def start(stack: contextlib.ExitStack, programs: pathlib.Path, system: str, primary: str, port: int, args: argparse.Namespace) -> Side:
    placement = [] if primary == "default" else ["--primary", primary]
    title, flags = " ".join([system, *placement]), ["--buckets", str(args.buckets), *placement]
    if system == "orleans-postgres":
        stack.enter_context(contextlib.closing(Databases("postgres", port + 30))).apply_schema(programs / "cli/ostore")
        flags += ["--storage", "postgres", "--postgres", f"Host=127.0.0.1;Port={port // 10 + 3}{{}};Database=postgres;Username=postgres"]
    server = (args.silo or programs / "silo") / "OrleansStore.Silo"
    store = stack.enter_context(running(Store(f"{port}-", server, port, flags, embedded=system == "embedded")))
    preload(programs, store, args.keys, args.value_bytes)
    return Side(title, store, lambda case, seconds: http(store.addresses, case, seconds, args))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--against", choices=SIDES, default="orleans")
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
                side.load(f"get, {load}", args.warm_up // 4 + 1)
                side.load(f"put, {load}", args.warm_up)
            compare(sides, [f"{operation}, {load}" for operation in LOADS[load]], args.rounds, args.seconds)
