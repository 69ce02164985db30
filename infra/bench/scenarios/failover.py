"""Strikes the primary of three distant datacenters with one fault after another, and measures the callers, beside etcd with its default timeouts.

Each fault gets new servers, and both systems run at the same time. Each healthy datacenter has one caller, which puts random keys and repeats a put that has
failed or has had no answer for 1 s, with twice the time. A cell shows the worse caller's longest wait, and its share of time in waits above 500 ms.
Two .NET clients start at the primary, one of them through HAProxy. Their cells show the longest gap in puts and in the events of their watch.

Needs Linux, root for a loop device, etcd, etcdctl and haproxy.
"""
import argparse, asyncio, contextlib, itertools, pathlib, random, re, signal, subprocess, tempfile, time
from collections.abc import AsyncIterator, Callable

from callers import Caller, Refused
from faults import Lines, Volume, mounted
from resources import text
from scenarios.client import Etcd
from servers import ROOT, Servers, Store, publish, run

FAULTS = ["killed", "paused", "cut-off", "one-way", "one-link", "flapping", "packet-loss", "hung-disk", "slow-disk"]
OUTBOUND, INBOUND = {(0, 1), (0, 2)}, {(1, 0), (2, 0)}
PROXY_OFFSET, ETCD_OFFSET, HAPROXY_OFFSET, WARM_UP = 5, 30, 9, 15
Request = Callable[[], tuple[str, str, object]]


async def strike(fault: str, servers: Servers, lines: Lines, volume: Volume, seconds: int) -> None:
    if fault in ("killed", "paused"):
        servers.processes[0].send_signal(signal.SIGKILL if fault == "killed" else signal.SIGSTOP)
    elif fault == "packet-loss":
        lines.loss = dict.fromkeys(OUTBOUND | INBOUND, 0.05)
    elif fault.endswith("disk"):
        await asyncio.to_thread(volume.delay_writes, 0.8 if fault == "slow-disk" else 3600)
    elif fault == "flapping":
        for second in range(seconds):
            lines.cut = OUTBOUND | INBOUND if second % 5 < 2 else set()
            await asyncio.sleep(1)
    else:
        lines.cut = {"cut-off": OUTBOUND | INBOUND, "one-way": INBOUND, "one-link": {(0, 2), (2, 0)}}[fault]


async def put_for(port: int, request: Request, seconds: float) -> list[float]:
    waits, end = [], time.monotonic() + seconds
    with contextlib.closing(Caller(port)) as caller:
        while (began := time.monotonic()) < end:
            put, timeout = request(), 1.0
            while (left := end - time.monotonic()) > 0:
                try:
                    await asyncio.wait_for(caller(*put), min(timeout, left))
                    break
                except TimeoutError:
                    timeout *= 2
                except Refused:
                    await asyncio.sleep(0.05)
            waits.append(time.monotonic() - began)
    return waits


async def measure_callers(port: int, request: Request, seconds: float) -> str:
    callers = await asyncio.gather(*(put_for(port + number, request, seconds) for number in (2, 3)))
    return f"{max(itertools.chain(*callers)):.1f} s, {max(100 * sum(wait for wait in waits if wait > 0.5) / seconds for waits in callers):.0f} %"


async def time_until_unready(port: int, seconds: float) -> str:
    began = time.monotonic()
    with contextlib.closing(Caller(port)) as caller:
        while time.monotonic() < began + seconds:
            try:
                await asyncio.wait_for(caller("GET", "/health/ready"), 2)
            except (Refused, TimeoutError) as failure:
                return f"{time.monotonic() - began:.1f} s" if getattr(failure, "status", 0) else "no answer"
            await asyncio.sleep(0.2)
    return "stays ready"


@contextlib.asynccontextmanager
async def system(folder: str, peer_port: int, start: Callable[[], Servers]) -> AsyncIterator[tuple[Servers, Lines, Volume]]:
    lines = Lines(round_trip=0.04)
    with contextlib.ExitStack() as stack:
        volume = stack.enter_context(mounted(folder))
        for index in range(3):
            stack.callback((await lines.listen(peer_port + index + PROXY_OFFSET, peer_port + index, index)).close)
        servers = stack.enter_context(contextlib.closing(start()))
        stack.callback(volume.healed.set)
        lines.pids = [process.pid for process in servers.processes]
        await asyncio.to_thread(servers.wait_until_ready)
        yield servers, lines, volume


def start_haproxy(port: int) -> Servers:
    """Uses the project's configuration, with dc1 as the nearest datacenter."""
    configuration = re.sub(r"(user|group) haproxy", "", (ROOT / "infra/haproxy/haproxy.cfg").read_text()).replace(":8080", f":{port + HAPROXY_OFFSET}")
    pathlib.Path("haproxy.cfg").write_text(re.sub(r":510(\d)", lambda found: f":{port + int(found[1])}{' backup' * (found[1] != '1')}", configuration))
    return Servers("haproxy", [["haproxy", "-f", "haproxy.cfg"]], [])


async def measure(fault: str, programs: pathlib.Path, port: int, seconds: int) -> list[str]:
    etcd_port = port + ETCD_OFFSET
    loads: list[tuple[int, Request]] = [
        (port, lambda: ("PUT", f"/v1/kv/{random.randrange(1000)}", b"v")),
        (etcd_port, lambda: ("POST", "/v3/kv/put", {"key": text(f"{random.randrange(1000)}"), "value": text("v")}))]
    async with contextlib.AsyncExitStack() as stack:
        systems = [await stack.enter_async_context(each) for each in (
            system("data-dc/dc1", port + 21, lambda: Store("dc", programs / "silo/OrleansStore.Silo", port, ["--primary", "dc1"], proxy_offset=PROXY_OFFSET)),
            system("data-etcd0", etcd_port + 11, lambda: Etcd(etcd_port, PROXY_OFFSET)))]
        member = int((await Caller(etcd_port + 1)("POST", "/v3/maintenance/status", {}))["header"]["member_id"])
        await asyncio.to_thread(run, "etcdctl", "--endpoints", ",".join(f"127.0.0.1:{etcd_port + i}" for i in (1, 2, 3)), "move-leader", f"{member:x}")
        stack.callback(start_haproxy(port).close)
        clients = []
        for offsets in ([1, 2, 3], [HAPROXY_OFFSET]):
            command = [f"{programs}/client/OrleansStore.Client.Benchmarks", "failover", ",".join(f"http://127.0.0.1:{port + i}" for i in offsets)]
            clients.append(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1))
            stack.callback(clients[-1].kill)
        await asyncio.gather(*(measure_callers(*load, WARM_UP) for load in loads))
        for client in clients:
            print(file=client.stdin)
        strikes = asyncio.gather(*(strike(fault, *each, seconds) for each in systems))
        cells = await asyncio.gather(*(measure_callers(*load, seconds) for load in loads), time_until_unready(port + 1, seconds))
        reports = [(await asyncio.to_thread(client.communicate))[0].strip() or "failed" for client in clients]
    await strikes
    return [*cells, *reports]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--faults", nargs="+", choices=FAULTS, default=FAULTS)
    parser.add_argument("--seconds", type=int, default=60)
    parser.add_argument("--first-port", type=int, default=17000)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as published:
        programs = publish(pathlib.Path(published), client="tests/OrleansStore.Client.Benchmarks")
        print("| fault | OrleansStore | etcd | primary unready after | .NET client | through HAProxy |\n|---|---|---|---|---|---|")
        for fault in args.faults:
            with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
                print(f"| {fault} | {' | '.join(asyncio.run(measure(fault, programs, args.first_port, args.seconds)))} |", flush=True)
