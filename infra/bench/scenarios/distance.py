"""Counts the round trips between three distant datacenters that a request takes, beside etcd. Any error ends the run.

Each datacenter has one caller, which reaches it without delay. A cell shows the caller in the leader's datacenter / the two others. With up to 100 samples
in a figure, p99 is the slowest one. The keyspaces name dc1 as their primary, because leaders would otherwise follow the callers. They have 64 buckets, or 8
with local reads. In the rows with spread leaders, a cell shows dc1 / the two others. The systems run one after the other.

Needs curl, and for etcd also etcd and etcdctl.
"""
import argparse, base64, contextlib, dataclasses, functools, http.client, itertools, json, os, pathlib, secrets, statistics, sys, time, urllib.parse
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from delays import delayed
from scenarios.client import Etcd, find_leader, running
from servers import Store, run, workspace

SYSTEMS = {"store": "OrleansStore", "local": "with local reads", "etcd": "etcd"}
PROXY_OFFSET, ETCD_FRONT_OFFSET, S3_OFFSET = 5, 30, 40
BUCKETS, LOCAL_BUCKETS, SCANNED, WARM_UP = 64, 8, 100, 3
IDLE_SECONDS = 12  # A bucket may sleep after 10 s.
VALUE = "v" * 256
S3_KEY = f"bench:{secrets.token_hex(16)}"

Timings = Iterator[float]  # The seconds of a caller's successive requests. A case does its preparation between them.
Figures = tuple[list[float], list[float]]  # The round trips in the leader's datacenter, and elsewhere.


class Caller:
    """One connection to one server. It remembers the duration and the headers of its last request."""

    def __init__(self, port: int) -> None:
        self.port, self.seconds, self.headers = port, 0.0, http.client.HTTPMessage()
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=120)

    def send(self, method: str, path: str, body: object = None, headers: dict[str, str] | None = None, may_be_missing: bool = False) -> bytes:
        content = body if body is None or isinstance(body, (str, bytes)) else json.dumps(body)
        started = time.perf_counter()
        self.connection.request(method, urllib.parse.quote(path, safe="/?&=%:"), content, {"OrleansStore-Timeout": "60000", **(headers or {})})
        response = self.connection.getresponse()
        data = response.read()
        self.seconds, self.headers = time.perf_counter() - started, response.headers
        if response.status >= 300 and not (may_be_missing and response.status == 404 and json.loads(data)["code"] == "not-found"):
            sys.exit(f"{method} {path} at port {self.port} returned {response.status}: {data[:500]!r}")
        return data


class StoreCaller(Caller):
    """Calls one keyspace through the HTTP API."""

    def __init__(self, port: int, keyspace: str) -> None:
        super().__init__(port)
        self.root = f"/v1/keyspaces/{keyspace}"

    def create(self, buckets: int, primary: str = "dc1", reads: str = "leader") -> None:
        self.send("PUT", self.root, {"buckets": buckets, "primary": primary, "reads": reads})

    def partitions(self, count: int) -> list[str]:
        """Returns key prefixes that lie in different buckets. They do so in every keyspace with the same number of buckets."""
        found: dict[str, str] = {}
        candidates = (f"{{{number}}}" for number in itertools.count())
        while len(found) < count:
            self.send("GET", f"{self.root}/kv/{(prefix := next(candidates))}?consistency=eventual", may_be_missing=True)
            found[self.headers["OrleansStore-Bucket"]] = prefix
        return list(found.values())

    def put(self, key: str, revision: str | None = None, lock: str | None = None) -> str:
        self.send("PUT", f"{self.root}/kv/{key}" + (f"?lock={lock}" if lock else ""), VALUE, {"If-Match": revision} if revision else None)
        return self.headers["ETag"]

    def get(self, key: str) -> None:
        self.send("GET", f"{self.root}/kv/{key}", may_be_missing=True)

    def transact(self, keys: list[str]) -> None:
        self.send("POST", f"{self.root}/txn", {"then": [{"put": {"key": key, "text": VALUE}} for key in keys]})

    def lock(self, name: str) -> str:
        return json.loads(self.send("POST", f"{self.root}/locks/{name}", {"ttl": "10m"}))["lock"]

    def scan(self, prefix: str) -> int:
        return len(json.loads(self.send("GET", f"{self.root}/kv?values=true&limit={SCANNED}&prefix={prefix}"))["items"])


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class EtcdCaller(Caller):
    """Calls etcd, or the store's etcd front, through the JSON gateway."""

    def call(self, method: str, body: object) -> Any:
        return json.loads(self.send("POST", f"/v3/{method}", body))

    @functools.cached_property
    def lease(self) -> str:
        return self.call("lease/grant", {"TTL": 600})["ID"]

    def partitions(self, count: int) -> list[str]:
        return [f"{number}-" for number in range(count)]

    def put(self, key: str, revision: str | None = None, lock: str | None = None) -> str:
        if revision:
            return self.transact([key], {"key": encode(key), "target": "MOD", "mod_revision": revision})
        if lock:
            return self.transact([key], {"key": lock, "target": "VERSION", "version": 1})
        return self.call("kv/put", {"key": encode(key), "value": encode(VALUE)})["header"]["revision"]

    def get(self, key: str) -> None:
        self.call("kv/range", {"key": encode(key)})

    def transact(self, keys: list[str], *conditions: object) -> str:
        answer = self.call("kv/txn", {"compare": conditions, "success": [{"request_put": {"key": encode(key), "value": encode(VALUE)}} for key in keys]})
        if not answer.get("succeeded"):
            sys.exit(f"The condition {conditions} failed at port {self.port}.")
        return answer["header"]["revision"]

    def lock(self, name: str) -> str:
        return self.call("lock/lock", {"name": encode(name), "lease": self.lease})["key"]

    def scan(self, prefix: str) -> int:
        return len(self.call("kv/range", {"key": encode(prefix), "range_end": encode(prefix + "\x7f"), "limit": SCANNED})["kvs"])


AnyCaller = StoreCaller | EtcdCaller


def new_key(prefix: str = "") -> str:
    return prefix + secrets.token_hex(8)


def repeat(caller: Caller, request: Callable[[], object]) -> Timings:
    while True:
        request()
        yield caller.seconds


def put(caller: AnyCaller) -> Timings:
    return repeat(caller, functools.partial(caller.put, new_key()))


def compare_and_set(caller: AnyCaller) -> Timings:
    revision = caller.put(key := new_key())
    while True:
        revision = caller.put(key, revision)
        yield caller.seconds


def transaction(caller: AnyCaller) -> Timings:
    partitions = caller.partitions(2)
    return repeat(caller, lambda: caller.transact([new_key(partition) for partition in partitions]))


def lock(caller: AnyCaller) -> Timings:
    [partition] = caller.partitions(1)
    return repeat(caller, lambda: caller.lock(new_key(partition)))


def put_under_lock(caller: AnyCaller) -> Timings:
    first, second = caller.partitions(2)
    token = caller.lock(new_key(first))
    return repeat(caller, lambda: caller.put(new_key(second), lock=token))


def get(caller: AnyCaller) -> Timings:
    caller.put(key := new_key())
    while True:
        time.sleep(0.04)  # Without a pause, all samples could fall within one lease.
        caller.get(key)
        yield caller.seconds


def scan(caller: AnyCaller, partition: str = "") -> Timings:
    prefix = new_key()
    caller.transact([f"{prefix}{partition}{number}" for number in range(SCANNED)])
    while (count := caller.scan(prefix)) == SCANNED:
        yield caller.seconds
    sys.exit(f"A scan returned {count} of {SCANNED} records.")


def get_each(caller: StoreCaller, keys: list[str]) -> Timings:
    for key in keys:
        caller.get(key)
        yield caller.seconds


def put_file(caller: StoreCaller, size: int) -> Timings:
    path = f"{caller.root}/files/{new_key()}"
    return repeat(caller, lambda: caller.send("PUT", path, os.urandom(size)))


def put_object(port: int) -> Timings:
    signing = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", S3_KEY, "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
    curl = ["curl", "-sSf", "--noproxy", "*", "-X", "PUT", "-o", os.devnull, "-w", "%{time_total}", *signing]
    run(*curl, bucket := f"http://127.0.0.1:{port}/{new_key()}")
    while True:
        yield float(run(*curl, "--data-binary", secrets.token_hex(2048), f"{bucket}/object"))


RECORD_CASES: dict[str, Callable[[AnyCaller], Timings]] = {
    "put": put,
    "compare-and-set": compare_and_set,
    "transaction over two buckets": transaction,
    "lock": lock,
    "put under a lock of another bucket": put_under_lock,
    "linearizable get": get,
    f"scan of {SCANNED} records": scan,
    f"scan of {SCANNED} records that share a bucket": functools.partial(scan, partition="{shared}"),
}


@dataclasses.dataclass
class Table:
    """Takes the samples of each case and system, and prints them."""

    round_trip_seconds: float
    samples: int
    rows: dict[str, dict[str, Figures]] = dataclasses.field(default_factory=dict)

    def measure(self, system: str, case: str, callers: list[Timings], warm_up: int = WARM_UP, is_heavy: bool = False) -> None:
        """The first caller is in the leader's datacenter. In a heavy case the callers take turns, and a tenth of the samples."""
        def take(timings: Timings) -> list[float]:
            count = max(1, self.samples // 10) if is_heavy else self.samples
            return [seconds / self.round_trip_seconds for seconds in itertools.islice(timings, warm_up, warm_up + count)]

        with ThreadPoolExecutor(1 if is_heavy else len(callers)) as pool:
            near, *far = pool.map(take, callers)
        figures = self.rows.setdefault(case, {})[system] = near, list(itertools.chain(*far))
        print(f"{SYSTEMS[system]}, {case}: {describe(figures, statistics.median)}", file=sys.stderr)

    def measure_records(self, system: str, callers: list[AnyCaller]) -> None:
        for case, start in RECORD_CASES.items():
            self.measure(system, case, [start(caller) for caller in callers])
        if min(itertools.chain(*self.rows["put"][system])) < 1:
            sys.exit("A put took less than a round trip, so a link has bypassed its proxy.")

    def show(self, systems: list[str]) -> None:
        print("| case | " + " | ".join(f"{SYSTEMS[system]}, median | p99" for system in systems) + " |\n" + "|---" * (1 + 2 * len(systems)) + "|")
        for case, row in self.rows.items():
            cells = (f"{describe(row[system], statistics.median)} | {describe(row[system], p99)}" if system in row else "|" for system in systems)
            print(f"| {case} | {' | '.join(cells)} |")


def p99(samples: list[float]) -> float:
    return sorted(samples)[len(samples) * 99 // 100]


def describe(figures: Figures, statistic: Callable[[list[float]], float]) -> str:
    return " / ".join(f"{statistic(samples):.1f}" for samples in figures)


def measure_default_policy(table: Table, ports: list[int]) -> None:
    for keyspace, buckets in {"main": BUCKETS, "quiet": BUCKETS, "etcd": 1}.items():
        StoreCaller(ports[0], keyspace).create(buckets=buckets)
    table.measure_records("store", [StoreCaller(port, "main") for port in ports])
    StoreCaller(ports[0], "spread").create(BUCKETS, primary="ring")
    for case in (case for case in RECORD_CASES if case.startswith("scan")):
        table.measure("store", f"{case}, with spread leaders", [RECORD_CASES[case](StoreCaller(port, "spread")) for port in ports])
    keys = StoreCaller(ports[0], "main").partitions(BUCKETS)

    def read_quiet_buckets(case: str) -> None:
        table.measure("store", case, [get_each(StoreCaller(port, "quiet"), keys[i::len(ports)]) for i, port in enumerate(ports)], warm_up=0)

    read_quiet_buckets("get in a bucket that was never used")
    time.sleep(IDLE_SECONDS)
    read_quiet_buckets(f"get in a bucket that was idle for {IDLE_SECONDS} s")
    table.measure("store", "put through the etcd front", [put(EtcdCaller(port + ETCD_FRONT_OFFSET)) for port in ports])
    table.measure("store", "S3 put of 4 KiB", [put_object(port + S3_OFFSET) for port in ports])
    table.measure("store", "file put of 1 MiB", [put_file(StoreCaller(port, "main"), 1 << 20) for port in ports])
    table.measure("store", "file put of 64 MiB", [put_file(StoreCaller(port, "main"), 64 << 20) for port in ports], warm_up=0, is_heavy=True)


def measure_store(table: Table, programs: pathlib.Path, port: int, systems: list[str]) -> None:
    ports = [port + i for i in (1, 2, 3)]
    etcd, s3 = (f"127.0.0.1:{(port + offset) // 10}{{}}" for offset in (ETCD_FRONT_OFFSET, S3_OFFSET))
    flags = ["--etcd", etcd, "--s3", s3, "--s3-key", f"{S3_KEY}:main"]
    with contextlib.ExitStack() as stack:
        stack.enter_context(delayed([each + 20 for each in ports], PROXY_OFFSET, table.round_trip_seconds))
        stack.enter_context(running(Store("store", programs / "silo/OrleansStore.Silo", port, flags, proxy_offset=PROXY_OFFSET)))
        if "store" in systems:
            measure_default_policy(table, ports)
        if "local" in systems:
            StoreCaller(ports[0], "local").create(buckets=LOCAL_BUCKETS, reads="local")
            table.measure_records("local", [StoreCaller(each, "local") for each in ports])


def measure_etcd(table: Table, port: int) -> None:
    ports = [port + i for i in (1, 2, 3)]
    with delayed([each + 10 for each in ports], PROXY_OFFSET, table.round_trip_seconds), running(Etcd(port, PROXY_OFFSET)) as etcd:
        leader = find_leader(etcd.addresses)
        ports.insert(0, ports.pop(etcd.addresses.index(leader)))
        table.measure_records("etcd", [EtcdCaller(each) for each in ports])
        if find_leader(etcd.addresses) != leader:
            sys.exit("The leader of etcd changed during the run. Use a quieter machine.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--round-trip", type=int, default=80, metavar="MS")
    parser.add_argument("--samples", type=int, default=30, help="for each case and datacenter")
    parser.add_argument("--systems", nargs="+", choices=SYSTEMS, default=list(SYSTEMS))
    parser.add_argument("--first-port", type=int, default=15100, help="a multiple of 10; the run uses the next 70 ports")
    args = parser.parse_args()
    if args.round_trip < 1 or args.samples < 1 or args.first_port % 10:
        parser.error("--round-trip and --samples must be at least 1, and --first-port must be a multiple of 10")
    table = Table(args.round_trip / 1000, args.samples)
    with workspace() as programs:
        if "etcd" in args.systems:
            measure_etcd(table, args.first_port + 50)
        if {"store", "local"} & set(args.systems):
            measure_store(table, programs, args.first_port, args.systems)
    table.show(args.systems)
