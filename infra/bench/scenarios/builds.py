"""Measures published builds or settings of the server in turn, and prints the medians of the rounds.

  infra/bench/run.py builds /before/OrleansStore.Silo /after/OrleansStore.Silo
  infra/bench/run.py builds /out/OrleansStore.Silo 'DOTNET_TieredPGO=1 /out/OrleansStore.Silo' '/out/OrleansStore.Silo --buckets 4096'

A side is a command line: environment variables, the program, and its flags. Each side is three processes on the Orleans engine. All sides stay up
during the whole run. Paths must be absolute. wrk sends puts or gets of 256 bytes for random keys to dc1. Any error ends the run.
"""
import argparse, contextlib, pathlib, re, shlex, statistics, sys, tempfile

from servers import Store, processor_seconds, publish, run

LOAD = """
local value = string.rep("v", 256)
function init() math.randomseed(os.time()) end
function key() return string.format("/v1/kv/key-%%08d", math.random(%d)) end
function request() return %s end
"""
REQUESTS = {"put": 'wrk.format("PUT", key(), nil, value)', "get": 'wrk.format("GET", key())'}
UNITS = {"us": 0.001, "ms": 1, "s": 1000}


def write_loads(keys):
    for operation, request in REQUESTS.items():
        pathlib.Path(f"{operation}.lua").write_text(LOAD % (keys, request))


def start(number, side, port):
    words = shlex.split(side)
    environment = dict(word.split("=", 1) for word in words if re.match(r"[A-Za-z_]\w*=", word))
    program, *flags = words[len(environment):]
    return Store(f"side{number}-", program, port + 30 * number, flags, environment=environment)


def measure(store, operation, callers, seconds):
    """Returns requests per second, p50 and p99 in ms, and the microseconds of processor time and the bytes that all servers need for a request."""
    allocated, before = store.allocated_bytes(), processor_seconds(store.processes)
    report = run("wrk", "-t1", f"-c{callers}", f"-d{seconds}s", "--timeout", "30s", "--latency", "-s", f"{operation}.lua", store.address)
    if "Socket errors" in report or (operation == "put" and "Non-2xx" in report):
        sys.exit(f"The load had errors:\n{report}")
    count = int(re.search(r"(\d+) requests in", report)[1])
    latencies = [float(number) * UNITS[unit] for number, unit in re.findall(r"(?:50|99)%\s+([\d.]+)(\w+)", report)]
    return count / seconds, *latencies, (processor_seconds(store.processes) - before) * 1e6 / count, (store.allocated_bytes() - allocated) / count


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("sides", nargs="*", metavar="SIDE", help="default: this checkout")
    parser.add_argument("--operations", nargs="+", choices=REQUESTS, default=list(REQUESTS))
    parser.add_argument("--callers", type=int, default=64)
    parser.add_argument("--keys", type=int, default=20_000)
    parser.add_argument("--seconds", type=int, default=3)
    parser.add_argument("--warm-up", type=int, default=35, help="the seconds of puts before the first round")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--first-port", type=int, default=16300)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), contextlib.ExitStack() as running:
        write_loads(args.keys)
        args.sides = args.sides or [str(publish(pathlib.Path(folder)) / "silo/OrleansStore.Silo")]
        stores, results = [], {}
        for number, side in enumerate(args.sides):
            stores.append(store := running.enter_context(contextlib.closing(start(number, side, args.first_port))))
            store.wait_until_ready()
            results["put, first 10 s", side] = [measure(store, "put", 64, 10)]
            if "get" in args.operations:
                measure(store, "get", 64, 5)
            measure(store, "put", 64, max(1, args.warm_up - 10))
        for operation in args.operations:
            for _ in range(args.rounds):
                for side, store in zip(args.sides, stores):
                    results.setdefault((operation, side), []).append(measure(store, operation, args.callers, args.seconds))
    print("| operation | side | requests/s | range | p50 ms | p99 ms | µs of processor time | allocated bytes |\n|---|---|---|---|---|---|---|---|")
    for (operation, side), rounds in results.items():
        rate, p50, p99, cost, allocated = (statistics.median(column) for column in zip(*rounds))
        print(f"| {operation} | {side} | {rate:.0f} | {min(rounds)[0]:.0f} to {max(rounds)[0]:.0f} | {p50:.2f} | {p99:.2f} | {cost:.0f} | {allocated:.0f} |")
