"""The table of everything that a caller can create or hold. The scenario `heap` exhausts each row, and `soak` churns all of them."""
import asyncio, base64, contextlib, dataclasses, itertools, os, pathlib, re, time
from collections.abc import Awaitable, Callable
from typing import Any

from callers import S3_KEY, S3_SECRET, Caller, Connection, Refused, S3Caller, Step, repeated
from servers import run

TENANT = "/v1/keyspaces/tenant"
SMALL, LARGE = os.urandom(2_000), os.urandom(100_000)
MIB = 1 << 20
HOLDERS = 201  # With so many users, the limit of all credentials comes before that of one user.
BUSY_QUEUES = 220
PADDING = {"Padding": 30_000 * "p"}
numbers = itertools.count(1)


class Fronts:
    """The four APIs of one datacenter. The first port of its store is a multiple of 10."""

    def __init__(self, port: int, datacenter: int = 1) -> None:
        port += datacenter
        self.http, self.s3, self.etcd, self.consul = Caller(port), S3Caller(port + 30), Caller(port + 40), Caller(port + 50)
        self.root = Caller(port, {"Authorization": f"Bearer {pathlib.Path('token').read_text()}"})

    @staticmethod
    def flags(programs: pathlib.Path, port: int) -> list[str]:
        """Creates a root token in the current folder, and returns the flags of the servers."""
        pathlib.Path("token").write_text(run(programs / "cli/ostore", "access", "root-token", "root-token"))
        s3, etcd, consul = (f"127.0.0.1:{(port + offset) // 10}{{}}" for offset in (30, 40, 50))
        return ["--s3", s3, "--s3-key", f"{S3_KEY}:{S3_SECRET}:tenant", "--etcd", etcd, "--consul", consul, "--root-token-file", "root-token"]

    def close(self) -> None:
        for caller in (self.http, self.root, self.s3, self.etcd, self.consul):
            caller.close()


async def nothing(*_: object) -> None:
    """Stands for a step that a row does not need."""


@dataclasses.dataclass
class Held:
    """One thing that a caller holds. If it is a waiting request, its refusal arrives later, as the failure of `response`."""
    use: Step = nothing
    release: Step = nothing
    response: asyncio.Task[Any] | None = None


@dataclasses.dataclass
class Row:
    create: Callable[[Fronts, int], Awaitable[Held]]
    refusal: str  # A pattern that the message at the limit must contain.
    keyspace: str | None = "tenant"  # None if the resource belongs to the store, so that no quota protects other callers.
    buckets: int = 1
    quota: int = 64 * MIB
    callers: int = 48  # How many create or release at the same time. Users and credentials change one at a time.
    prepare: Callable[[Fronts], Awaitable[object]] = nothing
    wake: Callable[[Fronts, int], Awaitable[object]] = nothing  # Makes a change that concerns all held things.
    flags: tuple[str, ...] = ()  # Further flags of the server.


def text(data: bytes | str) -> str:
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


def held_open(connection: Connection, use: Step = nothing) -> Held:
    async def close() -> None:
        connection.close()

    return Held(use, close)


async def stored(caller: Caller, path: str, body: object) -> Held:
    await caller("PUT", path, body)
    return Held(lambda: caller("GET", path), lambda: caller("DELETE", path))


async def streaming(caller: Caller, verb: str, path: str, body: object = b"", use: Step = nothing) -> Held:
    """Opens a stream, and stops reading after its first event."""
    connection = await caller.open(caller.encode(verb, path, body), small_window=True)
    with contextlib.ExitStack() as on_failure:
        on_failure.callback(connection.close)
        first = (await connection.receive(first_chunk_only=True)).body.decode()
        if re.search('"error"|"canceled"', first):
            raise Refused(200, first)
        on_failure.pop_all()
    return held_open(connection, use)


async def waiting(caller: Caller, verb: str, path: str, body: object = b"") -> Held:
    return await unanswered(caller, caller.encode(verb, path, body))


async def unanswered(caller: Caller, request: bytes) -> Held:
    connection = await caller.open(request)
    response = asyncio.create_task(connection.receive())
    response.add_done_callback(lambda task: task.cancelled() or task.exception())  # Closing the connection makes it fail.
    await asyncio.wait([response], timeout=0.05)
    return dataclasses.replace(held_open(connection), response=response)


async def keyspace(fronts: Fronts, number: int) -> Held:
    path = f"/v1/keyspaces/k{number}"
    held = await stored(fronts.http, path, {"buckets": 64})
    return Held(lambda: fronts.http("POST", f"{path}/batch/put", {"puts": [{"key": f"{key}", "text": "x"} for key in range(200)]}), held.release)


async def collection(fronts: Fronts) -> None:
    indexes = [{"name": f"i{number}", "members": [{"path": ["links", "[]"], "kind": "text"}]} for number in range(16)]
    await fronts.http("PUT", f"{TENANT}/collections/pages", {"indexes": indexes})
    while not (await fronts.http("GET", f"{TENANT}/collections/pages"))["settled"]:
        await asyncio.sleep(0.2)


def document(fronts: Fronts, number: int) -> Awaitable[Held]:
    """Stores 76 kB that have 3,200 index entries, which take 1.5 MB."""
    return stored(fronts.http, f"{TENANT}/kv/pages/@doc/{number}", {"links": [f"{number}/{link}/".ljust(380, "x") for link in range(200)]})


async def token_holders(fronts: Fronts) -> None:
    for number in range(HOLDERS):
        await fronts.root("PUT", f"/v1/access/users/holder{number}", {})


async def token(fronts: Fronts, number: int) -> Held:
    created = await fronts.root("POST", "/v1/access/credentials", {"user": f"holder{number % HOLDERS}", "description": 256 * "d"})
    return Held(
        lambda: fronts.http("GET", "/v1/access/whoami", headers={"Authorization": f"Bearer {created['token']}"}),
        lambda: fronts.root("DELETE", f"/v1/access/credentials/{created['id']}"))


async def role(fronts: Fronts, number: int) -> Held:
    rules = [{"keyspace": f"k{rule}", "prefix": 1000 * "p", "rights": ["write", "lock"]} for rule in range(100)]
    return await stored(fronts.root, f"/v1/access/roles/r{number}", {"rules": rules})


async def session(fronts: Fronts, number: int) -> Held:
    name, path = f"{int(time.time() * 1000):012x}{os.urandom(10).hex()}", f"{TENANT}/kv/session/{number % 1000}"
    await fronts.http("PUT", path, b"x", {"OrleansStore-Session": f"{name}:1:0"})
    return Held(lambda: fronts.http("PUT", path, b"x", {"OrleansStore-Session": f"{name}:2:0"}))


async def idempotency_key(fronts: Fronts, number: int) -> Held:
    held = Held(lambda: fronts.http("PUT", f"{TENANT}/kv/once", b"x", {"Idempotency-Key": f"{number:064}"}))
    await held.use()
    return held


async def lock(fronts: Fronts, number: int) -> Held:
    path = f"{TENANT}/locks/l{number}"
    held = (await fronts.http("POST", path, {"ttl": "10m", "value": text(SMALL)}))["lock"]
    return Held(lambda: fronts.http("POST", f"{path}/keep-alive?lock={held}"), lambda: fronts.http("DELETE", f"{path}?lock={held}"))


async def lease(fronts: Fronts, _: int) -> Held:
    path = f"{TENANT}/leases/" + (await fronts.http("POST", f"{TENANT}/leases", {"ttl": "10m"}))["lease"]
    return Held(lambda: fronts.http("POST", f"{path}/keep-alive"), lambda: fronts.http("DELETE", path))


async def upload(fronts: Fronts, number: int) -> Held:
    path = f"{TENANT}/uploads/" + (await fronts.http("POST", f"{TENANT}/uploads", {"path": f"u{number}"}))["upload"]
    return Held(lambda: fronts.http("PUT", f"{path}/parts/1", LARGE), lambda: fronts.http("DELETE", path))


async def version(fronts: Fronts, number: int) -> Held:
    path = f"versioned/f{number % 100}"
    path += f"?version={(await fronts.http('PUT', f'{TENANT}/files/{path}', SMALL))['version']}"
    return Held(lambda: fronts.http("GET", f"{TENANT}/files/{path}"), lambda: fronts.http("DELETE", f"{TENANT}/file-versions/{path}"))


async def queue(fronts: Fronts, number: int) -> Held:
    path = f"{TENANT}/queues/q{number}"
    await fronts.http("POST", f"{path}/jobs", {"value": text(SMALL)})
    return Held(lambda: fronts.http("POST", f"{path}/claim", {"wait": "100ms"}), lambda: fronts.http("DELETE", f"{TENANT}/kv?prefix=q{number}/"))


async def delayed_jobs(fronts: Fronts, queues: int = BUSY_QUEUES) -> None:
    """Gives each queue 1,000 jobs that are due in 2100. A waiting claim makes the server read their keys ahead."""
    for number in range(queues):
        puts = [{"key": f"q{number}/@queue/waiting/21000101T000000.0000000Z-{job}", "text": '{"value":1}'} for job in range(1000)]
        await repeated(lambda: fronts.http("POST", f"{TENANT}/batch/put", {"puts": puts}))()


async def service(fronts: Fronts, number: int) -> Held:
    path = f"/v1/services/s{number % 100}/i{number}"
    held = await stored(fronts.http, path, {"port": 80, "ttl": "10m", "metadata": {f"m{key}": "v" * 500 for key in range(8)}})
    return Held(lambda: fronts.http("POST", f"{path}/heartbeat"), held.release)


async def connection(fronts: Fronts, _: int) -> Held:
    """Holds a connection by withholding the body of a put. In use, it sends many large requests, and reads no response."""
    request = fronts.http.encode("PUT", "/v1/kv/connection", LARGE, {"OrleansStore-Timeout": "60000"})
    opened = await fronts.http.open(fronts.http.encode("GET", "/health/live") + request[:-len(LARGE)], small_window=True)
    with contextlib.ExitStack() as on_failure:
        on_failure.callback(opened.close)
        await opened.receive()
        on_failure.pop_all()

    async def send() -> None:
        opened.writer.write(LARGE + 3 * fronts.http.encode("GET", "/v1/kv/connection") + request)

    return held_open(opened, send)


async def s3_upload(fronts: Fronts, number: int) -> Held:
    path = f"/objects/u{number}"
    query = "uploadId=" + re.findall("<UploadId>(.*?)<", (await fronts.s3("POST", f"{path}?uploads=")).body.decode())[0]
    return Held(lambda: fronts.s3("PUT", f"{path}?partNumber=1&{query}", LARGE), lambda: fronts.s3("DELETE", f"{path}?{query}"))


async def s3_version(fronts: Fronts, number: int) -> Held:
    path = f"/versions/f{number % 100}"
    path += "?versionId=" + (await fronts.s3("PUT", path, SMALL)).headers["x-amz-version-id"]
    return Held(lambda: fronts.s3("GET", path), lambda: fronts.s3("DELETE", path))


async def s3_buckets(fronts: Fronts) -> None:
    await fronts.s3("PUT", "/objects")
    await fronts.s3("PUT", "/versions")
    await fronts.s3("PUT", "/versions?versioning=", b"<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")


async def etcd_key(fronts: Fronts, number: int) -> Held:
    key = {"key": text(f"k{number}")}
    await fronts.etcd("POST", "/v3/kv/put", {**key, "value": text(LARGE)})
    return Held(lambda: fronts.etcd("POST", "/v3/kv/range", key), lambda: fronts.etcd("POST", "/v3/kv/deleterange", key))


async def etcd_lease(fronts: Fronts, number: int) -> Held:
    await fronts.etcd("POST", "/v3/lease/grant", {"ID": number, "TTL": 600})
    return Held(lambda: fronts.etcd("POST", "/v3/lease/keepalive", {"ID": number}), lambda: fronts.etcd("POST", "/v3/lease/revoke", {"ID": number}))


async def etcd_waiter(fronts: Fronts, number: int) -> Held:
    granted = await etcd_lease(fronts, number)
    waiter = await waiting(fronts.etcd, "POST", "/v3/lock/lock", {"name": text(f"queue{number % 8}"), "lease": number})
    return Held(granted.use, lambda: asyncio.gather(waiter.release(), granted.release()), waiter.response)


async def consul_session(fronts: Fronts, _: int) -> Held:
    name = (await fronts.consul("PUT", "/v1/session/create", {"TTL": "600s"}))["ID"]
    return Held(lambda: fronts.consul("PUT", f"/v1/session/renew/{name}"), lambda: fronts.consul("PUT", f"/v1/session/destroy/{name}"))


async def consul_service(fronts: Fronts, number: int) -> Held:
    instance = {"Service": f"c{number % 100}", "Meta": {f"m{key}": "v" * 500 for key in range(8)}}
    await fronts.consul("PUT", "/v1/catalog/register", {"Node": f"n{number}", "Address": "127.0.0.1", "Service": instance})
    return Held(
        lambda: fronts.consul("GET", f"/v1/health/service/c{number % 100}"), lambda: fronts.consul("PUT", "/v1/catalog/deregister", {"Node": f"n{number}"}))


async def consul_query(fronts: Fronts, path: str) -> Held:
    return await waiting(fronts.consul, "GET", f"{path}?wait=5m&index=" + (await fronts.consul("GET", path)).headers["x-consul-index"])


def watch(fronts: Fronts, _: int) -> Awaitable[Held]:
    return streaming(fronts.http, "GET", f"{TENANT}/watch?prefix=watched/")


def change_watched(fronts: Fronts, number: int) -> Awaitable[object]:
    return fronts.http("PUT", f"{TENANT}/kv/watched/{number}", LARGE if number % 8 == 7 else SMALL)


# Deleted users and roles stay in the history of `default`. A growing keyspace gives its only bucket so much history that it would look like a leak.
SHORT_HISTORY = ("--buckets", "64")
ROWS = {
    "records": Row(lambda f, n: stored(f.http, f"{TENANT}/kv/r{n}", LARGE), "quota", buckets=64, quota=300 * MIB),
    "documents": Row(document, "quota", quota=300 * MIB, callers=8, prepare=collection),
    "keyspaces": Row(keyspace, "keyspaces|buckets", None),
    "users": Row(lambda f, n: stored(f.root, f"/v1/access/users/u{n}", {}), "^4.*users", None, callers=1, flags=SHORT_HISTORY),
    "tokens": Row(token, "20000 credentials", None, callers=1, prepare=token_holders, flags=SHORT_HISTORY),
    "roles": Row(role, "^4.*roles", None, callers=1, flags=SHORT_HISTORY),
    "sessions": Row(session, "session", buckets=256),
    "idempotency-keys": Row(idempotency_key, "idempotency keys"),
    "locks": Row(lock, "locks", buckets=64),
    "waiters": Row(lambda f, n: waiting(f.http, "POST", f"{TENANT}/locks/queue{n % 8}", {"ttl": "60s", "wait": "60s"}), "wait", buckets=64),
    "queues": Row(queue, "quota", quota=32 * MIB),
    "waiting-claims": Row(
        lambda f, n: waiting(f.http, "POST", f"{TENANT}/queues/q{n % BUSY_QUEUES}/claim", {"wait": "60s"}), "wait", buckets=64, prepare=delayed_jobs,
        wake=lambda f, n: f.http("POST", f"{TENANT}/queues/q{n}/jobs", {"value": text(SMALL)})),
    "leases": Row(lease, "leases", buckets=64),
    "watches": Row(watch, "watches", buckets=64, wake=change_watched),
    "wide-watches": Row(watch, "watches", buckets=1024, wake=change_watched),
    "uploads": Row(upload, "quota", buckets=64, quota=MIB),
    "versions": Row(version, "quota", buckets=64, quota=16 * MIB, prepare=lambda f: f.http("PUT", f"{TENANT}/file-versioning/versioned", {"state": "enabled"})),
    "services": Row(service, "registry", "consul"),
    "connections": Row(connection, "connection", None),
    "headers": Row(lambda f, _: unanswered(f.http, f.http.encode("GET", f"{TENANT}/kv", headers=PADDING)), "headers|connection"),
    "unfinished-headers": Row(lambda f, _: unanswered(f.http, f.http.encode("GET", f"{TENANT}/kv", headers=PADDING)[:-2]), "connection"),
    "s3-buckets": Row(lambda f, n: stored(f.s3, f"/bucket{n}", b""), "quota", buckets=64, quota=MIB // 4),
    "s3-objects": Row(lambda f, n: stored(f.s3, f"/objects/o{n}", LARGE), "quota", buckets=64, prepare=s3_buckets),
    "s3-uploads": Row(s3_upload, "quota", buckets=64, quota=MIB, prepare=s3_buckets),
    "s3-versions": Row(s3_version, "quota", buckets=64, quota=16 * MIB, prepare=s3_buckets),
    "etcd-keys": Row(etcd_key, "database space", "etcd"),
    "etcd-leases": Row(etcd_lease, "leases", "etcd", quota=4 * MIB),
    "etcd-waiters": Row(etcd_waiter, "watches", "etcd"),
    "etcd-watches": Row(
        lambda f, _: streaming(f.etcd, "POST", "/v3/watch", {"create_request": {"key": text("watched")}}), "watches", "etcd",
        wake=lambda f, n: f.etcd("POST", "/v3/kv/put", {"key": text("watched"), "value": text(LARGE if n % 8 == 7 else SMALL)})),
    "consul-keys": Row(lambda f, n: stored(f.consul, f"/v1/kv/k{n}", LARGE), "quota", "consul"),
    "consul-sessions": Row(consul_session, "sessions|leases", "consul", quota=4 * MIB),
    "consul-services": Row(consul_service, "registry", "consul"),
    "consul-key-queries": Row(
        lambda f, _: consul_query(f, "/v1/kv/watched"), "watches|wait", "consul",
        prepare=lambda f: f.consul("PUT", "/v1/kv/watched", b"x"), wake=lambda f, _: f.consul("PUT", "/v1/kv/watched", LARGE)),
    "consul-service-queries": Row(
        lambda f, _: consul_query(f, "/v1/health/service/watched"), "wait", "consul",
        wake=lambda f, n: f.consul("PUT", "/v1/agent/service/register", {"Name": "watched", "Port": n + 1})),
}
