"""Lists the bytes and objects that the three servers allocate for each request, by type and method, from samples of the runtime. Needs wrk."""
import argparse, pathlib, re, subprocess, tempfile

from loads import wrk
from scenarios.compare import LOAD, preload
from servers import Store, publish, temporary_store

VALUE_BYTES = 256


def trace(programs: pathlib.Path, store: Store, method: str, args: argparse.Namespace) -> None:
    command = [programs / "trace/OrleansStore.Benchmarks", "allocations", *(str(process.pid) for process in store.processes)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as tracer:
        tracer.stdout.readline()
        before = store.allocated_bytes()
        count, _, _ = wrk(store.address, args.callers, args.seconds, method, args.keys, VALUE_BYTES)
        total = store.allocated_bytes() - before
        rows = [line.split("\t") for line in tracer.communicate()[0].splitlines()]
    survivors = sum(int(row[0]) for row in rows if row[2] == "survivors")
    print(f"{count} times {method}: {total / count:.0f} bytes each, of which {survivors / count:.0f} survive a collection.")
    print("| bytes | objects | type | method |\n|---|---|---|---|")
    for size, objects, kind, caller in sorted(rows, key=lambda row: -int(row[0])):
        if kind != "survivors" and int(size) >= 8 * count:
            short = re.sub(r"\w+\.", "", kind)
            print(f"| {int(size) / count:.0f} | {int(objects) / count:.2f} | {short} | {'.'.join(caller.split('.')[-3:])} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--methods", nargs="+", choices=["PUT", "GET"], default=["PUT", "GET"])
    for name, default in (("callers", 64), ("seconds", 10), ("keys", 20_000), ("warm-up", 20), ("first-port", 15100)):
        parser.add_argument(f"--{name}", type=int, default=default)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        programs = publish(pathlib.Path(folder), trace="tests/OrleansStore.Benchmarks")
        with temporary_store(programs, args.first_port) as store:
            pathlib.Path("load.lua").write_text(LOAD)
            preload(programs, store, args.keys, VALUE_BYTES)
            for method in args.methods:
                wrk(store.address, args.callers, args.warm_up, method, args.keys, VALUE_BYTES)
                trace(programs, store, method, args)
