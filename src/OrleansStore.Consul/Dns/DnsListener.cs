using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using DNS.Protocol;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Consul.Dns;

/// <summary>Receives DNS queries. Kestrel accepts those over TCP, within the connection limit of the process, and the same port is opened for UDP.</summary>
internal sealed partial class DnsListener : IHostedLifecycleService, IDisposable
{
    // Further datagrams wait in the socket's buffer, and the operating system drops what does not fit.
    private const int UdpWorkers = 16;
    private const int LengthBytes = sizeof(ushort);

    private static readonly TimeSpan TcpIdleTimeout = TimeSpan.FromSeconds(10);

    private readonly RegistryResolver _resolver;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Meter _meter;
    private readonly Counter<long> _queries;
    private readonly CancellationTokenSource _stopping = new();
    private ListenOptions? _endpoint;
    private UdpPort? _udp;

    public DnsListener(RegistryResolver resolver, string datacenter, TimeProvider time, ILogger logger)
    {
        (_resolver, _time, _logger) = (resolver, time, logger);
        _meter = new Meter("OrleansStore.Consul.Dns", version: null, tags: [new("datacenter", datacenter)]);
        _queries = _meter.CreateCounter<long>("orleansstore.consul.dns.queries", "{query}", "DNS queries answered, by transport and response code.");
    }

    public void Attach(ListenOptions endpoint)
    {
        _endpoint = endpoint;
        endpoint.Run(ServeTcpAsync);
    }

    /// <summary>Opens the UDP port after Kestrel has started, because only then is a port known that the system has chosen.</summary>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _udp = new UdpPort(_endpoint!.IPEndPoint!, ServeAsync, _logger);
        return Task.CompletedTask;

        Task ServeAsync(UdpPort port, Socket socket) => Task.WhenAll(Enumerable.Range(0, UdpWorkers).Select(_ => ServeUdpAsync(port, socket, _stopping.Token)));
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        await (_udp?.DrainAsync() ?? Task.CompletedTask);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // The source is not disposed, because connections may still use its token. It has no timer.
    public void Dispose()
    {
        _stopping.Cancel();
        _udp?.Dispose();
        _meter.Dispose();
    }

    private async Task ServeUdpAsync(UdpPort port, Socket socket, CancellationToken stopping)
    {
        var (buffer, anyClient) = (new byte[DnsQuery.MaxBytes + 1], socket.LocalEndPoint!);
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                var received = await socket.ReceiveMessageFromAsync(buffer, anyClient, stopping);
                if (await AnswerAsync(buffer[..received.ReceivedBytes], received.RemoteEndPoint, isUdp: true, stopping) is { } response)
                {
                    var arrival = received.PacketInformation;
                    await port.SocketOf(arrival.Address, arrival.Interface).SendToAsync(response, received.RemoteEndPoint, stopping);
                }
            }
            catch (Exception exception) when (exception is SocketException || stopping.IsCancellationRequested)
            {
                // The error concerns one datagram, such as a response to an unreachable client. The client retries.
            }
        }
    }

    // RFC 1035, section 4.2.2: each message follows its length in two bytes, big-endian.
    private async Task ServeTcpAsync(ConnectionContext connection)
    {
        using var idle = new CancellationTokenSource(TcpIdleTimeout, _time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(idle.Token, _stopping.Token);
        try
        {
            while (await ReadAsync(connection, LengthBytes, ending.Token) is { } prefix
                && BinaryPrimitives.ReadUInt16BigEndian(prefix) is > 0 and <= DnsQuery.MaxBytes and var length
                && await ReadAsync(connection, length, ending.Token) is { } message
                && await AnswerAsync(message, connection.RemoteEndPoint, isUdp: false, ending.Token) is { } response)
            {
                idle.CancelAfter(TcpIdleTimeout);
                BinaryPrimitives.WriteUInt16BigEndian(prefix, (ushort)response.Length);
                await connection.Transport.Output.WriteAsync((byte[])[.. prefix, .. response], ending.Token);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            // The client is idle or gone, or the server is stopping. An unread response must not keep the connection open.
            connection.Abort();
        }
    }

    /// <returns>Null if the client has closed the connection.</returns>
    private static async ValueTask<byte[]?> ReadAsync(ConnectionContext connection, int count, CancellationToken cancellationToken)
    {
        var buffer = (await connection.Transport.Input.ReadAtLeastAsync(count, cancellationToken)).Buffer;
        var piece = buffer.Slice(0, Math.Min(count, buffer.Length));
        var bytes = piece.ToArray();
        connection.Transport.Input.AdvanceTo(piece.End);
        return bytes.Length == count ? bytes : null;
    }

    private async ValueTask<byte[]?> AnswerAsync(byte[] message, EndPoint? client, bool isUdp, CancellationToken cancellationToken)
    {
        if (DnsQuery.Parse(message) is not { } query)
        {
            return null;
        }

        (ResponseCode Code, List<DnsAnswer> Answers) result = (query.Error ?? ResponseCode.ServerFailure, []);
        try
        {
            result = query.Error is null ? await _resolver.ResolveAsync(query.Question!, (client as IPEndPoint)?.Address, cancellationToken) : result;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The outermost handler: one query must not end a worker.
            LogFault(_logger, exception);
        }

        _queries.Add(1, new("transport", isUdp ? "udp" : "tcp"), new("code", result.Code.ToString()));
        return query.Respond(result.Code, result.Answers, isUdp);
    }

    [LoggerMessage(EventId = 5702, Level = LogLevel.Error, Message = "A DNS query failed because of an internal error.")]
    private static partial void LogFault(ILogger logger, Exception exception);
}
