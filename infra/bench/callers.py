"""A small HTTP client for loads that need thousands of connections, or connections that stop reading or writing."""
import asyncio, dataclasses, hashlib, hmac, itertools, json, re, socket, ssl, time
from collections.abc import Awaitable, Callable
from typing import Any

S3_KEY, S3_SECRET = "bench", "bench-secret-0123456789"
FAILURES = (OSError, asyncio.IncompleteReadError)
OVERLOAD, DEADLINE = (429, 503, 504), 120
Step = Callable[[], Awaitable[object]]
trust: ssl.SSLContext | None = None  # If it is set, all callers use TLS.


class Refused(Exception):
    """The server answered with an error, or closed the connection, in which case the status is 0."""

    def __init__(self, status: int, text: str) -> None:
        super().__init__(f"{status} {text}")
        self.status = status


@dataclasses.dataclass
class Response:
    headers: dict[str, str]
    body: bytes

    def __getitem__(self, member: str) -> Any:
        return json.loads(self.body)[member]


@dataclasses.dataclass
class Connection:
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter

    async def read_chunk(self) -> bytes:
        size = int(await self.reader.readuntil(b"\r\n"), 16)
        return (await self.reader.readexactly(size + 2))[:-2]

    async def receive(self, first_chunk_only: bool = False) -> Response:
        try:
            first, *lines = (await self.reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
            status, headers = int(first.split()[1]), {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
            body = await self.reader.readexactly(int(headers.get("content-length", 0)))
            while "transfer-encoding" in headers and not (body and first_chunk_only) and (chunk := await self.read_chunk()):
                body += chunk
        except FAILURES as error:
            raise Refused(0, f"The server closed the connection: {error!r}") from error
        if status >= 400:
            raise Refused(status, body.decode(errors="replace"))
        return Response(headers, body)

    def close(self) -> None:
        self.writer.transport.abort()


class Caller:
    """Sends requests to one port on loopback, and reuses its connections."""

    def __init__(self, port: int, headers: dict[str, str] | None = None) -> None:
        self.port, self.headers = port, headers or {}
        self.idle: list[Connection] = []

    def encode(self, verb: str, path: str, body: object = b"", headers: dict[str, str] | None = None) -> bytes:
        content = body if isinstance(body, bytes) else json.dumps(body).encode()
        lines = "".join(f"{name}: {value}\r\n" for name, value in (headers or self.headers).items())
        return f"{verb} {path} HTTP/1.1\r\nHost: 127.0.0.1:{self.port}\r\nContent-Length: {len(content)}\r\n{lines}\r\n".encode() + content

    async def open(self, request: bytes, small_window: bool = False) -> Connection:
        """Sends bytes on a new connection. With a small window, the server soon notices that its response is not being read."""
        client = socket.socket()
        client.setblocking(False)
        if small_window:
            client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400)
        try:
            await asyncio.get_running_loop().sock_connect(client, ("127.0.0.1", self.port))
            connection = Connection(*await asyncio.open_connection(sock=client, limit=4096, ssl=trust, server_hostname="127.0.0.1" if trust else None))
        except OSError as error:
            client.close()
            raise Refused(0, f"The server refused the connection: {error!r}") from error
        connection.writer.write(request)
        return connection

    async def __call__(self, verb: str, path: str, body: object = b"", headers: dict[str, str] | None = None) -> Response:
        while self.idle and (self.idle[-1].reader.at_eof() or self.idle[-1].writer.is_closing()):
            self.idle.pop().close()
        connection = self.idle.pop() if self.idle else await self.open(b"")
        connection.writer.write(self.encode(verb, path, body, headers))
        try:
            response = await connection.receive()
        except (Refused, asyncio.CancelledError):
            connection.close()
            raise
        self.idle.append(connection)
        return response

    def close(self) -> None:
        while self.idle:
            self.idle.pop().close()


class S3Caller(Caller):
    """Adds Signature Version 4. A query must be in canonical form: sorted, and with an equals sign after each name."""

    def encode(self, verb: str, path: str, body: object = b"", headers: dict[str, str] | None = None) -> bytes:
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        signed = {"host": f"127.0.0.1:{self.port}", "x-amz-content-sha256": "UNSIGNED-PAYLOAD", "x-amz-date": now}
        scope, names, (resource, _, query) = f"{now[:8]}/us-east-1/s3/aws4_request", ";".join(signed), path.partition("?")
        canonical = "\n".join([verb, resource, query, *(f"{name}:{value}" for name, value in signed.items()), "", names, "UNSIGNED-PAYLOAD"])
        digest = f"AWS4{S3_SECRET}".encode()
        for part in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}"]:
            digest = hmac.digest(digest, part.encode(), "sha256")
        del signed["host"]
        signed["Authorization"] = f"AWS4-HMAC-SHA256 Credential={S3_KEY}/{scope}, SignedHeaders={names}, Signature={digest.hex()}"
        return super().encode(verb, path, body, {**signed, **(headers or {})})


def optional(step: Step) -> Step:
    """A store at its limit may refuse a step, but it must not fail on it."""
    async def run() -> None:
        try:
            await step()
        except Refused as refusal:
            if re.search("internal.?error", str(refusal), re.IGNORECASE):
                raise

    return run


def repeated(step: Step) -> Step:
    """Repeats a step while the store is overloaded. An attempt with an unknown outcome may have deleted its subject."""
    async def run() -> None:
        end = time.monotonic() + DEADLINE
        for attempt in itertools.count():
            try:
                await step()
                return
            except Refused as refusal:
                if attempt > 0 and refusal.status in (404, 412):
                    return
                if refusal.status not in (0, *OVERLOAD) or time.monotonic() > end:
                    raise
                await asyncio.sleep(0.2)

    return run
