"""Backs up to SeaweedFS through a proxy that makes 1 % of the calls fail, hang or break off. Needs the program weed.

  age      A schedule of 30 s in three datacenters under writes, beside a check, restores, a verification and prunings. It then restores every backup.
  restore  A restore of 300,000 records into a new store.
  idle     The requests of three idle datacenters with a schedule of 30 s, without faults. Empty objects stand in for 2,880 earlier backups.
"""
import argparse, collections, contextlib, datetime, http.client, http.server, itertools, json, os, pathlib, random, threading, time
from collections.abc import Iterator

from scenarios.backup import digest, load
from scenarios.frequent_backups import Session
from servers import Servers, Store, run, until, workspace

BALLAST, FAULTS = 20_000, ("status 503", "no answer", "closed before the call", "lost answer", "half an answer")
ENVIRONMENT = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true"}


def send(port: int, method: str, path: str, body: bytes = b"", headers: dict[str, str] | None = None) -> tuple[http.client.HTTPResponse, bytes]:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request(method, path, body, headers or {})
        response = connection.getresponse()
        return response, response.read()


class Proxy(http.server.ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(self, port: int, upstream: int) -> None:
        super().__init__(("127.0.0.1", port), Call)
        self.upstream, self.share = upstream, 0.0
        self.calls: list[str] = []
        self.faults: collections.Counter[str] = collections.Counter()
        self.published: dict[str, float] = {}

    def describe(self) -> str:
        return f"{self.faults.total()} of {len(self.calls)} calls had a fault: {dict(self.faults)}."


class Call(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True
    server: Proxy

    def log_message(self, format: str, *args: object) -> None:
        pass

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # The caller may have given up, or been killed.
            super().handle()

    def serve(self) -> None:
        body, proxy = self.rfile.read(int(self.headers.get("Content-Length", 0))), self.server
        fault = random.choice(FAULTS) if random.random() < proxy.share else None
        proxy.calls.append("LIST" if "list-type" in self.path else self.command)
        proxy.faults.update([fault] if fault else [])
        self.close_connection = fault is not None
        if fault == "status 503":
            self.send_error(503)
        elif fault == "no answer":
            self.rfile.read(1)  # This returns when the caller gives up.
        elif fault != "closed before the call":
            response, content = send(proxy.upstream, self.command, self.path, body, {name: value for name, value in self.headers.items() if name != "Expect"})
            if self.command == "PUT" and "/manifests/" in self.path and response.status == 200:
                proxy.published.setdefault(self.path.split("/")[-1], time.time())
            headers = "".join(f"{name}: {value}\r\n" for name, value in response.getheaders() if name not in ("Content-Length", "Transfer-Encoding"))
            answer = f"HTTP/1.1 {response.status} -\r\n{headers}Content-Length: {len(content)}\r\n\r\n".encode() + content
            self.wfile.write(b"" if fault == "lost answer" else answer[:len(answer) - max(1, len(content) // 2)] if fault else answer)

    do_GET = do_PUT = do_DELETE = serve


@contextlib.contextmanager
def serve_s3(weed: str, port: int) -> Iterator[Proxy]:
    os.mkdir("weed")
    services = enumerate(("master", "volume", "filer", "s3"))
    ports = [flag for i, name in services for flag in (f"-{name}.port={port + 2 * i}", f"-{name}.port.grpc={port + 2 * i + 1}")]
    flags = ["-dir=weed", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-s3", "-s3.iam=false", "-s3.port.iceberg=0", "-master.telemetry=false"]
    with contextlib.closing(Servers("weed", [[weed, "server", *flags, "-master.volumeSizeLimitMB=256", *ports]], [])), Proxy(port + 8, port + 6) as proxy:
        until("the bucket", lambda: send(proxy.upstream, "PUT", "/backups")[0].status in (200, 409))
        until("a volume", lambda: send(proxy.upstream, "PUT", "/backups/ready", b"ready")[0].status == 200)
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        yield proxy
        proxy.shutdown()


@contextlib.contextmanager
def serve(name: str, programs: pathlib.Path, port: int, proxy: Proxy, datacenters: int) -> Iterator[Session]:
    flags = ["--buckets", "8", "--backup-target", f"main=s3://backups/{name.split('-')[0]}", "--backup-s3-endpoint", f"http://127.0.0.1:{proxy.server_port}"]
    with contextlib.closing(Store(name, programs / "silo" / "OrleansStore.Silo", port, flags, datacenters=datacenters, environment=ENVIRONMENT)) as store:
        store.wait_until_ready()
        yield Session(store, programs)


def write(session: Session, acknowledged: list[float], stop: threading.Event) -> None:
    while not stop.wait(0.1):
        with contextlib.suppress(OSError):  # The same put is then sent again.
            session.call("PUT", f"kv/write-{len(acknowledged):07}", "x")
            acknowledged.append(time.time())


def check_restore(session: Session, backup: str, acknowledged: list[float]) -> None:
    name = f"copy{time.time_ns()}"
    session.perform("restores", {"backup": backup, "keyspace": "default", "as": name})
    keys = sorted(line["key"] for line in map(json.loads, run(*session.ostore, "--keyspace", name, "export").splitlines()) if "key" in line)
    expected = [f"key-{number:07}" for number in range(BALLAST)] + [f"write-{number:07}" for number in range(len(keys) - BALLAST)]
    if keys != expected or len(keys) - BALLAST < sum(at < began_at(backup) for at in acknowledged):
        raise SystemExit(f"The restore of {backup} lacks records.")
    run(*session.ostore, "keyspace", "delete", name, "--force")


def began_at(backup: str) -> float:
    return datetime.datetime.fromisoformat(backup.split("-")[0]).timestamp()


def age(programs: pathlib.Path, proxy: Proxy, args: argparse.Namespace) -> None:
    with serve("age", programs, args.first_port, proxy, datacenters=3) as session:
        load(session.ostore, (f"key-{number:07}" for number in range(BALLAST)))
        session.schedule("30s")
        session.await_first_backup()

    # The restart brings the hourly check and pruning forward.
    proxy.share, stop = 0.01, threading.Event()
    proxy.calls.clear()
    proxy.published.clear()
    acknowledged: list[float] = []
    with serve("age", programs, args.first_port, proxy, datacenters=3) as session:
        threading.Thread(target=write, args=(session, acknowledged, stop), daemon=True).start()
        until("the next backup", lambda: proxy.published)
        began = time.time()
        for step in range(1, 10):
            time.sleep(max(0, began + step * args.minutes * 6 - time.time()))
            newest = max(proxy.published)
            if step % 3 == 1:
                check_restore(session, newest, acknowledged)
            else:
                session.perform(f"backups/{newest}/verify" if step % 3 == 2 else f"backups/prune?keep={'0h' if step < 9 else '24h'}")
        time.sleep(max(0, began + args.minutes * 60 - time.time()))
        stop.set()
        backups = [*sorted(proxy.published.items()), ("", time.time())]
        oldest = max(published - began_at(previous) for (previous, _), (_, published) in itertools.pairwise(backups))
        print(f"In {len(backups) - 1} backups under {len(acknowledged)} writes, the newest was at most {oldest:.0f} s old. {proxy.describe()}", flush=True)
        session.call("DELETE", "backup-schedules/main")
        listed = session.list_backups()
        for backup in listed:
            check_restore(session, backup["id"], acknowledged)
        print(f"All {len(listed)} listed backups restore.", flush=True)


def restore(programs: pathlib.Path, proxy: Proxy, args: argparse.Namespace) -> None:
    proxy.share = 0.01
    with serve("restore", programs, args.first_port, proxy, datacenters=1) as session:
        load(session.ostore, (f"key-{number:07}" for number in range(300_000)))
        backup, expected = session.perform("backups")["backup"], digest(session.ostore)
    proxy.calls.clear()
    proxy.faults.clear()
    with serve("restore-new", programs, args.first_port, proxy, datacenters=1) as session:
        print(run(*session.ostore, "restore", backup), proxy.describe(), flush=True)
        if digest(session.ostore) != expected:
            raise SystemExit("The restored records differ from the original ones.")
        print("The restored records equal the original ones.", flush=True)


def idle(programs: pathlib.Path, proxy: Proxy, args: argparse.Namespace) -> None:
    with serve("idle", programs, args.first_port, proxy, datacenters=3) as session:
        session.schedule("30s")
        session.await_first_backup()
        first = session.list_backups()[0]
        for number in range(1, 2880):
            earlier = datetime.datetime.fromtimestamp(began_at(first["id"]) - 30 * number, datetime.UTC)
            send(proxy.upstream, "PUT", f"/backups/idle/{first['store']}/manifests/{earlier:%Y%m%dT%H%M%SZ}-{first['store'][:8]}-1")
        count = len(proxy.published) + 2
        until("two more backups", lambda: len(proxy.published) >= count)
        proxy.calls.clear()
        until("twelve intervals", lambda: len(proxy.published) >= count + 12, seconds=600)
        kinds = {kind: round(calls / 12, 1) for kind, calls in collections.Counter(proxy.calls).items()}
        print(f"An idle interval takes {len(proxy.calls) / 12:.1f} requests: {kinds}.", flush=True)


def main() -> None:
    steps = {"age": age, "restore": restore, "idle": idle}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--steps", nargs="+", choices=steps, default=list(steps))
    parser.add_argument("--weed", default="weed", help="the program of SeaweedFS")
    for name, default in ("minutes", 20), ("first-port", 16500):
        parser.add_argument(f"--{name}", type=int, default=default)
    args = parser.parse_args()
    for step in args.steps:
        with workspace() as programs, serve_s3(args.weed, args.first_port + 40) as proxy:
            steps[step](programs, proxy, args)
