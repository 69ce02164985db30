"""Measures the processor time of buckets that are awake but idle, and how soon they take writes again after a datacenter is killed.

  infra/bench/run.py idle out/OrleansStore.Silo
  infra/bench/run.py idle out/OrleansStore.Silo --buckets 64 --primary dc1

The store is three processes on the Orleans engine. Each round reads from all buckets and then measures for five seconds, which ends before they sleep.
Other options are passed to the servers.
"""
import argparse, concurrent.futures, contextlib, pathlib, re, statistics, sys, tempfile, time, urllib.request

from servers import Store, processor_seconds, run

LOAD = 'function request() return wrk.format("GET", "/v1/kv/key-" .. math.random(1000000)) end'


def count_awake(store):
    pages = (urllib.request.urlopen(f"{address}/metrics").read().decode() for address in store.addresses)
    return sum(int(count) for page in pages for count in re.findall(r'buckets_replicas\{[^}]*state="(?:leader|follower)"[^}]*\} (\d+)', page))


def read_all(store, seconds):
    """Uses every bucket, and waits until the heartbeats have slowed down."""
    run("wrk", "-t1", "-c64", f"-d{seconds}s", "--timeout", "30s", "-s", "load.lua", store.address)
    time.sleep(1)


def measure_idle(store, buckets):
    """Returns the percentage of a core that each process uses."""
    read_all(store, 3)
    before, start = [processor_seconds([process]) for process in store.processes], time.monotonic()
    time.sleep(5)
    shares = [(processor_seconds([process]) - used) * 100 / (time.monotonic() - start) for process, used in zip(store.processes, before)]
    if (awake := count_awake(store)) < 0.99 * 3 * buckets:
        sys.exit(f"Only {awake} of {3 * buckets} replicas were awake. The reads did not reach all buckets.")
    return shares


def measure_failover(store):
    """Kills dc1, and returns the seconds until dc2 has written 32 keys."""
    def put(key):
        urllib.request.urlopen(urllib.request.Request(f"{store.addresses[1]}/v1/kv/key-{key}", b"v", method="PUT")).close()

    read_all(store, 2)
    start = time.monotonic()
    store.processes[0].kill()
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        list(pool.map(put, range(32)))
    return time.monotonic() - start


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter, allow_abbrev=False)
    parser.add_argument("server", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--buckets", type=int, default=4096)
    parser.add_argument("--warm-up", type=int, default=10, help="the seconds of reads before the first round")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--first-port", type=int, default=14300)
    args, flags = parser.parse_known_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        pathlib.Path("load.lua").write_text(LOAD)
        with contextlib.closing(Store("idle", args.server, args.first_port, ["--buckets", str(args.buckets), *flags])) as store:
            store.wait_until_ready()
            read_all(store, args.warm_up)
            rounds = [measure_idle(store, args.buckets) for _ in range(args.rounds)]
            gap = measure_failover(store)
    shares = " | ".join(f"{statistics.median(column):.1f} ({min(column):.1f} to {max(column):.1f})" for column in zip(*rounds))
    print(f"| buckets | % of a core: dc1 | dc2 | dc3 | failover, s |\n|---|---|---|---|---|\n| {args.buckets} | {shares} | {gap:.2f} |")
