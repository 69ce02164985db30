"""Floods one keyspace, and measures a quiet caller and 100 locks beside it. It needs wrk.

The quiet caller makes ten puts a second in another keyspace. The locks are in the flooded keyspace, and have a time to live of 5 s. All use the same silo,
and neither they nor the floods retry or back off.
"""
import argparse, concurrent.futures, contextlib, http.client, json, pathlib, re, resource, subprocess, time

from delays import delayed
from servers import Store, workspace

PROXY_OFFSET = 100
LOCKS = 100

# The callers, the method, the path without its number, the highest number, and the bytes of the body.
FLOODS = {
    "puts-64": (64, "PUT", "kv/k", 20000, 256),
    "puts-3000": (3000, "PUT", "kv/k", 20000, 256),
    "puts-6000": (6000, "PUT", "kv/k", 20000, 256),
    "gets": (3000, "GET", "kv/k", 20000, 0),
    "lists": (256, "GET", "kv?limit=1000&prefix=k", 1, 0),
    "large-8": (8, "PUT", "kv/large", 500, 1000000),
    "large-256": (256, "PUT", "kv/large", 500, 1000000),
    "files": (64, "PUT", "files/f", 100, 8000000),
}


class Caller(http.client.HTTPConnection):
    def __init__(self, store: Store) -> None:
        super().__init__("127.0.0.1", store.port + 1, timeout=30)

    def ask(self, method: str, path: str, body: bytes = b"") -> tuple[int, bytes]:
        self.request(method, f"/v1/keyspaces/{path}", body)
        response = self.getresponse()
        return response.status, response.read()


def probe(store: Store, seconds: float) -> str:
    caller, failures, end = Caller(store), 0, time.monotonic() + seconds
    times: list[float] = []
    while (began := time.monotonic()) < end:
        failures += caller.ask("PUT", f"quiet/kv/{len(times) % 20}", b"x")[0] >= 300
        times.append(1000 * (time.monotonic() - began))
        time.sleep(0.1)
    times.sort()
    return f"p50 {times[len(times) // 2]:.0f} ms, p95 {times[len(times) * 95 // 100]:.0f} ms, {failures} failed"


def hold(store: Store, number: int, end: float) -> bool:
    """Returns whether a lock was acquired, and held until the end."""
    time.sleep(number / LOCKS)
    caller, path = Caller(store), f"busy/locks/{end}-{number}"
    status, answer = caller.ask("POST", path, b'{"ttl": "5s"}')
    while status < 300 and time.monotonic() < end:
        time.sleep(5 / 3)
        status, _ = caller.ask("POST", f"{path}/keep-alive?lock={json.loads(answer)['lock']}")
    return status < 300


def flood(store: Store, name: str, seconds: int) -> str:
    callers, method, path, highest, size = FLOODS[name]
    pathlib.Path("flood.lua").write_text(
        f'local body = {size} > 0 and io.open("/dev/urandom"):read({size}) or nil\n'
        f'function request() return wrk.format("{method}", "/v1/keyspaces/busy/{path}" .. math.random({highest}), nil, body) end\n')
    command = ["wrk", "-t1", f"-c{callers}", f"-d{seconds}s", "--timeout", "60s", "-s", "flood.lua", store.address]
    with concurrent.futures.ThreadPoolExecutor(LOCKS) as pool, subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as wrk:
        locks = [pool.submit(hold, store, number, time.monotonic() + seconds) for number in range(LOCKS)]
        during, report = probe(store, seconds), wrk.communicate()[0]
        time.sleep(2)
    answered, refused = (sum(map(int, re.findall(pattern, report))) for pattern in (r"(\d+) requests in", r"responses: (\d+)"))
    lost = sum(not lock.result() for lock in locks)
    return f"{(answered - refused) / seconds:.1f}/s, {refused} refused; quiet: {during}; {lost} locks lost; 2 s later: {probe(store, 1)}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--floods", nargs="+", choices=list(FLOODS), default=list(FLOODS))
    parser.add_argument("--seconds", type=int, default=20)
    parser.add_argument("--round-trip-ms", type=int, default=0)
    parser.add_argument("--first-port", type=int, default=15600)
    parser.add_argument("flags", nargs="*", help="further flags of the servers, after --")
    args = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (16384, 16384))
    with workspace() as programs, contextlib.ExitStack() as stack:
        offset = PROXY_OFFSET if args.round_trip_ms else 0
        if offset:
            stack.enter_context(delayed([args.first_port + 21 + each for each in range(3)], offset, args.round_trip_ms / 1000))
        store = Store("dc", programs / "silo/OrleansStore.Silo", args.first_port, ["--memory-limit", "1G", *args.flags], proxy_offset=offset)
        stack.callback(store.close)
        store.wait_until_ready()
        for keyspace in "quiet", "busy":
            Caller(store).ask("PUT", keyspace, b"{}")
        flood(store, "puts-64", args.seconds)
        print(f"alone: {probe(store, 3)}", flush=True)
        for name in args.floods:
            print(f"{name}: {flood(store, name, args.seconds)}", flush=True)
