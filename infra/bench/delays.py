"""Puts distance between servers on one machine, with TCP proxies on loopback. They model neither loss, nor a bandwidth limit, nor slow start."""
import asyncio, contextlib, functools, multiprocessing, socket, time
from collections.abc import Callable, Iterator


async def relay(source: asyncio.StreamReader, target: asyncio.StreamWriter, delay: Callable[[], float], is_cut: Callable[[], bool] = bool) -> None:
    """Carries one direction of a connection. It keeps reading while earlier bytes wait, so the delay does not limit the throughput."""
    in_flight: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue()

    async def receive() -> None:
        with contextlib.suppress(ConnectionError):  # A reset is passed on as the end of the stream.
            while data := await source.read(1 << 20):
                in_flight.put_nowait((time.monotonic() + delay(), data))
        in_flight.put_nowait((time.monotonic() + delay(), b""))

    async def send() -> None:
        with contextlib.closing(target), contextlib.suppress(ConnectionError):
            while True:
                arrival, data = await in_flight.get()
                await asyncio.sleep(arrival - time.monotonic())
                while is_cut():
                    await asyncio.sleep(0.05)
                if not data:
                    return
                target.write(data)
                await target.drain()

    await asyncio.gather(receive(), send())


async def forward(port: int, seconds: float, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(ConnectionError):  # The server may not listen yet. Its peer then dials again.
        server_reader, server_writer = await asyncio.open_connection("127.0.0.1", port)
        await asyncio.gather(relay(reader, server_writer, lambda: seconds), relay(server_reader, writer, lambda: seconds))


async def serve(listeners: dict[int, socket.socket], seconds: float) -> None:
    servers = [await asyncio.start_server(functools.partial(forward, port, seconds), sock=listener) for port, listener in listeners.items()]
    await asyncio.gather(*(server.serve_forever() for server in servers))


@contextlib.contextmanager
def delayed(ports: list[int], offset: int, round_trip_seconds: float) -> Iterator[None]:
    """Makes each port reachable with a delay at port + offset. The proxies have their own process, so they do not wait for the callers' threads."""
    with contextlib.ExitStack() as stack:
        listeners = {port: stack.enter_context(socket.create_server(("127.0.0.1", port + offset))) for port in ports}
        for listener in listeners.values():
            listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # Accepted connections inherit it.
        process = multiprocessing.get_context("fork").Process(target=lambda: asyncio.run(serve(listeners, round_trip_seconds / 2)))
        process.start()
        try:
            yield
        finally:
            process.kill()
            process.join()
