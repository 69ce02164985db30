"""Measures a store whose records are larger than its memory: resident memory, disk space, hot and uniform rates, a restart, a replacement and a backup."""
import argparse, base64, concurrent.futures, contextlib, http.client, os, pathlib, re, shutil, sys, time, urllib.request
from collections.abc import Iterator

from loads import wrk
from servers import Store, run, workspace

BATCH = 128
HOT_KEYS = 100_000
STEPS = "rates,restart,replace,backup"

# It builds the same keys as key_of.
SCRIPT = """
function init(args) method, keys, value = args[1], tonumber(args[2]), args[1] == "PUT" and args[3] or nil; math.randomseed(os.time()) end
function request()
  local n = math.random(keys) - 1
  return wrk.format(method, string.format("/v1/kv/%08d%%7B%d%%7D", n * 48271 % 99999989, math.floor(n / 128)), nil, value)
end
"""


def key_of(number: int) -> str:
    """The keys of a batch share a bucket, and are scattered over its key order."""
    return f"{number * 48271 % 99999989:08}{{{number // BATCH}}}"


def metric(store: Store, name: str) -> float:
    lines = (line.decode() for address in store.addresses for line in urllib.request.urlopen(f"{address}/metrics"))
    return sum(float(line.split()[-1]) for line in lines if line.startswith(f"orleansstore_tables_{name}"))


@contextlib.contextmanager
def measured(name: str, store: Store) -> Iterator[None]:
    for process in store.processes:
        pathlib.Path(f"/proc/{process.pid}/clear_refs").write_text("5")  # Resets the peak.
    began = time.monotonic()
    yield
    peaks = [int(re.findall(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{process.pid}/status").read_text())[0]) >> 10 for process in store.processes]
    tables = metric(store, "disk") / len(peaks) / 2**20
    print(f"{name}: {time.monotonic() - began:.1f} s, resident peaks of {peaks} MiB, {tables:.0f} MiB of tables in each datacenter", flush=True)


def load(store: Store, batches: range, value_bytes: int) -> int:
    """Writes batches of random values, and returns how many had to be sent again."""
    connection, repeats = http.client.HTTPConnection(store.address.removeprefix("http://")), 0
    for first in batches:
        puts = (f'{{"put":{{"key":"{key_of(first + i)}","value":"{base64.b64encode(os.urandom(value_bytes)).decode()}"}}}}' for i in range(BATCH))
        body, deadline = f'{{"then":[{",".join(puts)}]}}'.encode(), time.monotonic() + 120
        while True:
            connection.request("POST", "/v1/txn", body)
            answer = (response := connection.getresponse()).read()
            if response.status == 200:
                break
            if response.status < 503 or time.monotonic() > deadline:
                sys.exit(f"Record {first} was refused: {answer.decode()}")
            repeats += 1
            time.sleep(0.2)
    return repeats


def measure_rates(store: Store, args: argparse.Namespace) -> None:
    pathlib.Path("load.lua").write_text(SCRIPT)
    for keys in sorted({min(HOT_KEYS, args.records), args.records}):
        for method in ("PUT", "GET"):
            arguments = (method, keys, base64.b64encode(os.urandom(args.value_bytes)).decode()[:args.value_bytes])
            wrk(store.address, 64, args.seconds, *arguments)
            reads, processor = metric(store, "reads"), store.processor_seconds()
            count, _, p99 = wrk(store.address, 64, args.seconds, *arguments)
            cost = f"{1e6 * (store.processor_seconds() - processor) / count:.0f} µs and {(metric(store, 'reads') - reads) / count:.2f} block reads each"
            print(f"{method} of {keys:,} keys: {count / args.seconds:.0f}/s, p99 {p99:.0f} ms, {cost}", flush=True)


def restart(store: Store, indexes: range, wipes: bool) -> None:
    """Kills and starts datacenters, and waits until every bucket answers."""
    for index in indexes:
        store.processes[index].kill()
        store.processes[index].wait()
        if wipes:
            shutil.rmtree(f"data-{store.name}/dc{index + 1}")
    for index in indexes:
        store.processes[index] = store.start(index)
    store.wait_until_ready(seconds=3600)
    urllib.request.urlopen(urllib.request.Request(f"{store.address}/v1/kv?limit=1", headers={"OrleansStore-Timeout": "60000"})).close()


@contextlib.contextmanager
def serve(name: str, programs: pathlib.Path, args: argparse.Namespace) -> Iterator[Store]:
    flags = ["--memory-limit", args.memory_limit, "--backup-target", "main=file:backups"]
    with contextlib.closing(Store(name, programs / "silo/OrleansStore.Silo", args.first_port, flags, datacenters=args.datacenters)) as store:
        store.wait_until_ready()
        yield store
    shutil.rmtree(f"data-{name}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in (("records", 20_000_000), ("value-bytes", 256), ("datacenters", 3), ("seconds", 10), ("first-port", 15300)):
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--memory-limit", default="256M")
    parser.add_argument("--steps", default=STEPS, help=f"any of {STEPS}")
    parser.add_argument("--bin", type=lambda path: pathlib.Path(path).resolve(), help="a folder with published copies in silo/ and cli/")
    args = parser.parse_args()
    with workspace(args.bin) as programs:
        with serve("source", programs, args) as store:
            ostore = [programs / "cli/ostore", "--endpoints", store.address, "--timeout", "60s"]
            with measured(f"{args.records:,} records", store), concurrent.futures.ThreadPoolExecutor(8) as pool:
                repeats = sum(pool.map(lambda part: load(store, range(part * BATCH, args.records, 8 * BATCH), args.value_bytes), range(8)))
            print(f"{repeats} batches were sent again. Each copy of a record wrote {metric(store, 'written') / args.datacenters / args.records:.0f} bytes.")
            if "rates" in args.steps:
                with measured("rates", store):
                    measure_rates(store, args)
            if "restart" in args.steps:
                with measured("all buckets answer after kill -9", store):
                    restart(store, range(args.datacenters), wipes=False)
            if "replace" in args.steps:
                with measured("replacement of the last datacenter", store):
                    restart(store, range(args.datacenters - 1, args.datacenters), wipes=True)
            if "backup" not in args.steps:
                return
            with measured("backup", store):
                backup = run(*ostore, "backup", "create")
        with serve("restored", programs, args) as store, measured("restore", store):
            print(run(*ostore, "restore", backup))
