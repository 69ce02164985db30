"""Overloads a server with a heap of 256 MiB through HTTP/2 connections, streams and bodies. Needs h2load. Exits with 1 if a load fails.

The server may refuse requests and close connections. It must live, log no error, and answer all requests of a moderate load afterwards.
"""
import argparse, contextlib, os, pathlib, re, resource, shutil, ssl, struct, subprocess, sys, time

from callers import DEADLINE
from servers import Store, run, workspace

HEAP_BYTES = 256 << 20

# The API, the connections, the streams of each connection, and the bytes of each value.
LOADS = [("grpc", 800, 100, 10), ("grpc", 30, 10_000, 10), ("grpc", 4000, 4, 1_000_000), ("grpc", 800, 10, 100_000),
         ("kv", 800, 100, 10), ("files", 800, 1, 1_000_000)]


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def put(port: int, api: str, connections: int, streams: int, size: int) -> int:
    """Sends all requests at once, and returns how many got an HTTP status of 2xx. With gRPC, that includes refusals."""
    body, target = os.urandom(size), ["-H", ":method: PUT", f"https://127.0.0.1:{port + 1}/v1/{api}/key"]
    if api == "grpc":
        message = b"\x0a\x03key\x12" + varint(size) + body
        body = struct.pack(">BI", 0, len(message)) + message
        target = ["-H", "content-type: application/grpc", "-H", "te: trailers", f"https://127.0.0.1:{port + 41}/etcdserverpb.KV/Put"]
    pathlib.Path("body").write_bytes(body)
    command = ["h2load", f"-c{connections}", f"-m{streams}", f"-n{connections * streams}", f"-T{DEADLINE}", "-dbody", *target]
    return int(re.findall(r"(\d+) 2xx", subprocess.run(command, capture_output=True, text=True, check=True).stdout)[0])


def find_failure(store: Store) -> str | None:
    end = time.monotonic() + DEADLINE
    while put(store.port, "kv", 10, 20, 10) < 200:
        if (code := store.processes[0].poll()) is not None:
            return f"The server exited with {code}."
        if time.monotonic() > end:
            return "The server has not recovered."
        time.sleep(1)
    return next(iter(re.findall(".* fail: .*", pathlib.Path(f"{store.name}1.log").read_text())), None)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first-port", type=int, default=16800, help="a multiple of 10; the next 60 ports are used")
    port = parser.parse_args().first_port
    resource.setrlimit(resource.RLIMIT_NOFILE, 2 * resource.getrlimit(resource.RLIMIT_NOFILE)[1:])
    failures = 0
    with workspace() as programs:
        run(programs / "cli/ostore", "certificates", "tls")
        flags = ["--etcd", f"127.0.0.1:{port + 41}", "--http-certificate", "tls/http.pem", "--http-key", "tls/http.key"]
        for load in LOADS:
            name = "-".join(map(str, load))
            store = Store(name, programs / "silo/OrleansStore.Silo", port, flags, datacenters=1, scheme="https",
                          environment={"DOTNET_GCHeapHardLimit": f"{HEAP_BYTES:x}"})
            with contextlib.closing(store):
                store.wait_until_ready(ssl.create_default_context(cafile="tls/ca.pem"))
                answered = [put(port, *load) for _ in range(2)]
                failure = find_failure(store)
                failures += failure is not None
                print(f"{name}: {answered} answers; {f'FAILED: {failure}' if failure else 'recovered'}", flush=True)
            shutil.rmtree(f"data-{name}")
    sys.exit(1 if failures else 0)
