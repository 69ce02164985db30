using System.Buffers;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using OrleansStore.Client.Connections;

namespace OrleansStore.Cli.Bench.Wire;

/// <summary>One connection and the callers that share it. Their requests are pipelined, and the responses arrive in the same order.</summary>
/// <remarks>
/// One loop serves all callers: it reads the available bytes, passes each response to its caller, collects the next requests, and sends them together. A
/// request therefore costs no task, lock or allocation, and two system calls if there is one caller. Only <see cref="Watch"/> is called from outside the loop.
/// </remarks>
internal sealed class WireConnection
{
    private const int InitialInputBytes = 16 * 1024;

    // An immediate retry would add load to a store that is already refusing requests.
    private static readonly TimeSpan PauseAfterError = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan PauseAfterBreak = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private readonly HostDialer _dialer = new(TimeProvider.System);
    private readonly Uri _endpoint;
    private readonly SslClientAuthenticationOptions? _tls;
    private readonly WireRequests _requests;
    private readonly TimeProvider _time;
    private readonly Queue<ICallerScript> _idle;
    private readonly Queue<ICallerScript> _waiting = new();
    private ArrayBufferWriter<byte> _output = new();
    private ArrayBufferWriter<byte> _sending = new();
    private byte[] _input = new byte[InitialInputBytes];
    private int _inputLength;
    private Task _writing = Task.CompletedTask;
    private bool _mustPause;
    private volatile Socket? _socket;
    private long _progressAt;
    private volatile bool _wasAbandoned;

    public WireConnection(Uri endpoint, SslClientAuthenticationOptions? tls, WireRequests requests, IEnumerable<ICallerScript> callers, TimeProvider time)
    {
        _endpoint = endpoint;
        _tls = tls;
        _requests = requests;
        _time = time;
        _idle = new Queue<ICallerScript>(callers);
    }

    /// <summary>Runs the callers until each has finished, and reconnects whenever necessary.</summary>
    public async Task RunAsync()
    {
        while (true)
        {
            var error = await ServeAsync();
            FailWaiting(error);
            if (_idle.Count == 0)
            {
                return;
            }

            await Task.Delay(error is null ? TimeSpan.Zero : PauseAfterBreak, _time);
        }
    }

    /// <summary>Closes the connection if it has made no progress for longer than the limit.</summary>
    public void Watch(TimeSpan limit)
    {
        if (_socket is { } socket && _time.GetElapsedTime(Volatile.Read(ref _progressAt)) > limit)
        {
            _wasAbandoned = true;
            socket.Dispose();
        }
    }

    /// <summary>Uses one connection until it ends or all callers have finished.</summary>
    /// <returns>The error code, or null if the connection ended normally.</returns>
    private async Task<string?> ServeAsync()
    {
        _wasAbandoned = false;
        Socket? socket = null;
        var isConnected = false;
        try
        {
            socket = await _dialer.ConnectAsync(new DnsEndPoint(_endpoint.IdnHost, _endpoint.Port), ConnectTimeout, CancellationToken.None);
            Progress();
            _socket = socket;
            await using var stream = await OpenAsync(socket);
            isConnected = true;
            return await ExchangeAsync(stream);
        }
        catch (FormatException)
        {
            return BenchReply.BadAnswer;
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException or System.Security.Authentication.AuthenticationException)
        {
            if (!isConnected)
            {
                // The connection attempt failed. Begin the next request of each caller, so that the failure is counted.
                BeginAll();
            }

            return _wasAbandoned ? BenchReply.NoAnswer : isConnected ? BenchReply.ConnectionLost : BenchReply.NotConnected;
        }
        finally
        {
            // The buffers are reused, so the pending write must end first.
            _socket = null;
            socket?.Dispose();
            await _writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<Stream> OpenAsync(Socket socket)
    {
        var plain = new NetworkStream(socket, ownsSocket: false);
        if (_tls is null)
        {
            return plain;
        }

        var secure = new SslStream(plain);
        await secure.AuthenticateAsClientAsync(_tls);
        return secure;
    }

    private async Task<string?> ExchangeAsync(Stream stream)
    {
        _inputLength = 0;
        _output.ResetWrittenCount();
        BeginAll();
        while (_waiting.Count > 0)
        {
            // Do not wait for a write in progress: the server may not read more until its responses have been read.
            if (_writing.IsCompleted && _output.WrittenCount > 0)
            {
                await _writing;
                _writing = Send(stream);
            }

            var read = await stream.ReadAsync(_input.AsMemory(_inputLength));
            if (read == 0)
            {
                return BenchReply.ConnectionLost;
            }

            _inputLength += read;
            Progress();
            if (TakeAnswers())
            {
                return _waiting.Count == 0 ? null : BenchReply.ConnectionLost;
            }

            if (_mustPause)
            {
                _mustPause = false;
                await Task.Delay(PauseAfterError, _time);
                Progress();
            }

            BeginAll();
        }

        return null;
    }

    private Task Send(Stream stream)
    {
        (_sending, _output) = (_output, _sending);
        _output.ResetWrittenCount();
        var sent = stream.WriteAsync(_sending.WrittenMemory);
        return sent.IsCompletedSuccessfully ? Task.CompletedTask : sent.AsTask();
    }

    /// <summary>Passes the complete responses to their callers.</summary>
    /// <returns>Whether the server closes the connection.</returns>
    private bool TakeAnswers()
    {
        var taken = 0;
        var isLast = false;
        var now = _time.GetTimestamp();
        while (!isLast && _waiting.Count > 0 && WireResponse.TryRead(_input.AsSpan(taken, _inputLength - taken), out var response))
        {
            taken += response.Length;
            isLast = response.IsLast;
            var caller = _waiting.Dequeue();
            caller.End(response.Reply, now);
            _idle.Enqueue(caller);
            _mustPause |= response.Reply.Error is not (null or BenchReply.NotFound or BenchReply.PreconditionFailed);
        }

        _input.AsSpan(taken, _inputLength - taken).CopyTo(_input);
        _inputLength -= taken;
        if (_inputLength == _input.Length)
        {
            Array.Resize(ref _input, checked(_input.Length * 2));
        }

        return isLast;
    }

    /// <summary>Collects the next request of each idle caller. A caller without one has finished.</summary>
    private void BeginAll()
    {
        var now = _time.GetTimestamp();
        while (_idle.TryDequeue(out var caller))
        {
            if (caller.TryBegin(now, out var request))
            {
                _requests.Write(request, _output);
                _waiting.Enqueue(caller);
            }
        }
    }

    private void FailWaiting(string? error)
    {
        var now = _time.GetTimestamp();
        while (_waiting.TryDequeue(out var caller))
        {
            caller.End(BenchReply.Failed(error ?? BenchReply.ConnectionLost), now);
            _idle.Enqueue(caller);
        }
    }

    private void Progress() => Volatile.Write(ref _progressAt, _time.GetTimestamp());
}
