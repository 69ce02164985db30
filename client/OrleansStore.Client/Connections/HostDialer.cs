using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Client.Connections;

/// <summary>Opens TCP connections to host names. Safe for concurrent use. The server compiles this file too.</summary>
/// <remarks>
/// <para>A socket tries the addresses of a name in turn, so one that drops packets uses up any timeout. Here the attempts overlap, as in RFC 8305.</para>
/// <para>A lookup takes 5 s if the first name server is silent, which is longer than most callers wait. It therefore goes on when they give up, and its
/// result serves the next caller. Every connection still begins a lookup, so a changed address is noticed.</para>
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="lookUp">Returns the addresses of a name. The default asks the resolver of the system.</param>
internal sealed class HostDialer(TimeProvider time, Func<string, Task<IPAddress[]>>? lookUp = null)
{
    /// <summary>How long an address is tried alone, and how long a lookup may take before the previous result is used.</summary>
    public static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);

    // The names of health checks come from users.
    private const int MaxNames = 4096;

    private readonly Dictionary<string, Lookup> _lookups = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the addresses of a name in one family. The asynchronous method of the system would queue behind the lookup of both.</summary>
    public Func<string, AddressFamily, Task<IPAddress[]>>? LookUpFamily { get; init; } = lookUp is not null ? null : static (host, family) =>
        Task.Factory.StartNew(() => Dns.GetHostAddresses(host, family), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Returns the addresses of a host. If the name servers are slow or unreachable, it returns those of the previous lookup.</summary>
    /// <exception cref="SocketException">The name does not resolve.</exception>
    public async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        if (IPAddress.TryParse(host, out _))
        {
            // This asks no name server, and it refuses the unspecified address.
            return await Dns.GetHostAddressesAsync(host, cancellationToken).ConfigureAwait(false);
        }

        var (running, began, previous, first) = BeginLookup(host);
        if (previous is null)
        {
            return await first.Value.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        var left = HeadStart - time.GetElapsedTime(began);
        await ((Task)running).WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return IsAnswered(running) ? await running.ConfigureAwait(false) : previous;
    }

    /// <summary>Serves as <see cref="SocketsHttpHandler.ConnectCallback"/>. Only the handler limits the time.</summary>
    public async ValueTask<Stream> OpenAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken) => new NetworkStream(
        await ConnectAsync(context.DnsEndPoint, Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false), ownsSocket: true);

    /// <summary>Connects to the first address of a host that accepts. The timeout applies to each address, and not to the lookup. It may be infinite.</summary>
    /// <exception cref="SocketException">The name does not resolve, or no address accepts. The message has the error of each address.</exception>
    public async Task<Socket> ConnectAsync(DnsEndPoint host, TimeSpan timeout, CancellationToken cancellationToken) =>
        await ConnectAsync(await ResolveAsync(host.Host, cancellationToken).ConfigureAwait(false), host.Port, timeout, cancellationToken).ConfigureAwait(false);

    /// <summary>Connects to the first of the addresses that accepts. The timeout applies to each address, and may be infinite.</summary>
    /// <exception cref="SocketException">No address accepts. The message has the error of each.</exception>
    public async Task<Socket> ConnectAsync(IPAddress[] addresses, int port, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var waiting = new Queue<IPAddress>(AlternateFamilies(addresses));
        List<Task<Socket>> running = [];
        List<SocketException> errors = [];
        try
        {
            while (waiting.Count + running.Count > 0)
            {
                if (waiting.TryDequeue(out var address))
                {
                    running.Add(AttemptAsync(new IPEndPoint(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, port), timeout, race.Token));
                }

                Task[] events = waiting.Count > 0 ? [.. running, Task.Delay(HeadStart, time, race.Token)] : [.. running];
                await Task.WhenAny(events).ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
                if (running.Find(static attempt => attempt.IsCompleted) is { } ended)
                {
                    running.Remove(ended);
                    if (ended.Exception?.InnerException is not SocketException error)
                    {
                        return await ended.ConfigureAwait(false);
                    }

                    errors.Add(error);
                }
            }

            throw Combine(errors);
        }
        finally
        {
            await race.CancelAsync().ConfigureAwait(false);
            await ((Task)Task.WhenAll(running)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var late in running.Where(static attempt => attempt.IsCompletedSuccessfully))
            {
                (await late.ConfigureAwait(false)).Dispose();
            }
        }
    }

    // A name server that does not know the name has answered too.
    private static bool IsAnswered(Task<IPAddress[]> lookup) => lookup.IsCompletedSuccessfully
        || lookup.Exception?.InnerException is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData };

    // A broken family then delays the other by one head start, however many addresses it has.
    private static IEnumerable<IPAddress> AlternateFamilies(IPAddress[] addresses) => addresses.Distinct().GroupBy(static address => address.AddressFamily)
        .SelectMany(static family => family.Select(static (address, rank) => (address, rank)))
        .OrderBy(static each => each.rank)
        .Select(static each => each.address);

    // The code is that of a family that this machine can use, if there is one.
    private static SocketException Combine(List<SocketException> errors)
    {
        var telling = errors.Find(static error =>
            error.SocketErrorCode is not (SocketError.NetworkUnreachable or SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported));
        var message = string.Join(", ", errors.Select(static error => error.Message).Order(StringComparer.Ordinal));
        return errors is [var first, ..] ? new((int)(telling ?? first).SocketErrorCode, message) : new((int)SocketError.NoData);
    }

    private Lookup BeginLookup(string host)
    {
        lock (_lookups)
        {
            var last = _lookups.GetValueOrDefault(host);
            if (last is { Running.IsCompleted: false })
            {
                return last;
            }

            if (last is null && _lookups.Count >= MaxNames)
            {
                _lookups.Clear();
            }

            var previous = last is null ? null : !IsAnswered(last.Running) ? last.Previous : last.Running.IsFaulted ? null : last.Running.Result;
            var running = lookUp is null ? Dns.GetHostAddressesAsync(host) : lookUp(host);
            return _lookups[host] = new Lookup(running, time.GetTimestamp(), previous, new(() => TakeFirstAnswerAsync(host, running)));
        }
    }

    /// <summary>The resolver waits for both families, and some firewalls drop the queries of one. A slow lookup is therefore repeated for each.</summary>
    private async Task<IPAddress[]> TakeFirstAnswerAsync(string host, Task<IPAddress[]> both)
    {
        List<Task<IPAddress[]>> lookups = [both];
        var families = new Queue<AddressFamily>(LookUpFamily is null ? [] : [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6]);
        while (!both.IsCompleted)
        {
            Task[] events = families.Count > 0 ? [.. lookups, Task.Delay(HeadStart, time)] : [.. lookups];
            var ended = await Task.WhenAny(events).ConfigureAwait(false);
            if (ended is not Task<IPAddress[]> lookup || !lookups.Remove(lookup))
            {
                lookups.Add(LookUpFamily!(host, families.Dequeue()));
            }
            else if (lookup.Exception is null && await lookup.ConfigureAwait(false) is [_, ..] addresses)
            {
                return addresses;
            }
        }

        return await both.ConfigureAwait(false);
    }

    private async Task<Socket> AttemptAsync(IPEndPoint endpoint, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        Socket? socket = null;
        try
        {
            socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(endpoint, end.Token).ConfigureAwait(false);
            (var connected, socket) = (socket, null);
            return connected;
        }
        catch (Exception failure) when (failure is SocketException || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            var code = (int)((failure as SocketException)?.SocketErrorCode ?? SocketError.TimedOut);
            throw new SocketException(code, $"{new SocketException(code).Message.TrimEnd('.')} at {endpoint}");
        }
        finally
        {
            socket?.Dispose();
        }
    }

    private sealed record Lookup(Task<IPAddress[]> Running, long Began, IPAddress[]? Previous, Lazy<Task<IPAddress[]>> First);
}
