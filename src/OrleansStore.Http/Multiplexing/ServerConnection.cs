using System.Diagnostics;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Http.Multiplexing;

/// <summary>Serves one multiplexed connection. It hands each request to the facade, and sends the responses in the order in which they complete.</summary>
internal sealed partial class ServerConnection : IDisposable
{
    /// <summary>A connection without requests is closed after one to two times this interval, before common proxies and firewalls drop it.</summary>
    public static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(25);

    // How long the client gets to close first. Closing with unread requests would reset the connection, and the client could lose the last responses.
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(500);

    private readonly HttpContext _upgrade;
    private readonly FacadeContext _facade;
    private readonly RequestDelegate _serve;
    private readonly RequestOrigin _origin;
    private readonly FrameReader _reader;
    private readonly FrameWriter _writer;
    private readonly ResponseOutput _output;
    private readonly OpenRequests _requests = new();
    private readonly CancellationTokenSource _reading;
    private readonly Action _abort;

    // The state at the previous check for an idle connection, and at the previous check for a stalled one.
    private uint _checkedId;
    private long? _stalledWrite;

    public ServerConnection(Exchange upgrade, Stream stream, RequestDelegate serve)
    {
        (_upgrade, _facade, _serve, _origin) = (upgrade.Http, upgrade.Facade, serve, new RequestOrigin(upgrade.Http));
        _reading = CancellationTokenSource.CreateLinkedTokenSource(_upgrade.RequestAborted);
        _abort = _upgrade.Abort;
        _reader = new FrameReader(stream);
        _writer = new FrameWriter(stream, _ => _abort());
        _output = new ResponseOutput(_writer, _facade.Answers);
    }

    /// <summary>Serves the connection until it ends. No request is in progress afterwards.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        // Each request has its own trace.
        Activity.Current = null;
        var (time, stallInterval) = (_facade.Time, _facade.Options.StalledAnswerTimeout);
        var closeRequested = _upgrade.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        await using var idleTimer = time.CreateTimer(_ => CloseIfIdle(), null, IdleInterval, IdleInterval);
        await using var stallTimer = time.CreateTimer(_ => AbortIfStalled(), null, stallInterval, stallInterval);
        await using var onStop = stopping.Register(Close);
        await using var onEviction = closeRequested.Register(Close);
        var reading = ReadAsync();
        await _requests.Drained;
        await _writer.WhenWritten();
        await reading.WaitAsync(Linger, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _reading.CancelAsync();
        await reading;

        // The stream must not be used after the upgrade request has ended.
        await _writer.WhenWritten();
    }

    public void Dispose()
    {
        _reading.Dispose();
        _output.Dispose();
    }

    private async Task ReadAsync()
    {
        try
        {
            while (_reader.Advance(await _reader.FillAsync(_reading.Token)))
            {
                while (_reader.TryRead(out var frame))
                {
                    Handle(frame);
                    if (_writer.Backlog > ResponseOutput.FreeBytes)
                    {
                        // Take no more requests from a client that does not read its responses.
                        await _writer.WhenWritten();
                    }
                }
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The connection broke or was closed. Writes in progress continue, as they do when a plain connection breaks.
        }
        catch (InvalidDataException e)
        {
            LogInvalidFrame(_facade.Log, e.Message);
            _abort();
        }
        finally
        {
            _requests.TryClose();
            _requests.CancelAll();
        }
    }

    private void Handle(in Frame frame)
    {
        switch (frame.Kind)
        {
            case FrameKind.Hello:
                _output.Send(FrameKind.Hello, 0);
                break;
            case FrameKind.Cancel:
                _requests.Cancel(frame.Id);
                break;
            case FrameKind.Request:
                Start(new FrameRequest(frame, _origin, _abort));
                break;
            default:
                throw new InvalidDataException($"A client cannot send a frame of kind {frame.Kind}.");
        }
    }

    private void Start(FrameRequest request)
    {
        if (_requests.TryAdd(request))
        {
            // The task handles its own failures, and OpenRequests tracks its end.
            _ = ServeAsync(request, isFollowed: !_reader.IsEmpty);
        }
        else
        {
            _output.Send(FrameKind.Declined, request.Id);
        }
    }

    private async Task ServeAsync(FrameRequest request, bool isFollowed)
    {
        using var response = new FrameResponse(request.Id, _output);
        try
        {
            await _serve(request.CreateContext(response));

            // The handler of a cancelled request may have returned without a response.
            if (!request.RequestAborted.IsCancellationRequested)
            {
                await response.FlushAsync(request.RequestAborted);
                await _output.SendAsync(request.Id, response, request.IsRead, isAlone: !isFollowed && _requests.Count == 1);
            }
        }
        catch (Exception e)
        {
            // This is the edge of the server. The client learns nothing about the outcome from a broken connection, which is the safe answer.
            if (!request.RequestAborted.IsCancellationRequested)
            {
                LogFault(_facade.Log, e, request.TraceIdentifier);
                _abort();
            }
        }
        finally
        {
            _requests.Remove(request);
        }
    }

    private void Close()
    {
        if (_requests.TryClose())
        {
            _output.Send(FrameKind.Closing, _requests.LastId);
        }
    }

    private void CloseIfIdle()
    {
        if (_checkedId == _requests.LastId && _requests.Count == 0)
        {
            Close();
        }

        _checkedId = _requests.LastId;
    }

    private void AbortIfStalled()
    {
        long? waiting = _writer.Backlog > 0 ? _writer.Writes : null;
        if (waiting is not null && waiting == _stalledWrite)
        {
            _facade.Answers.CountStalled();
            _abort();
        }

        _stalledWrite = waiting;
    }

    [LoggerMessage(EventId = 5080, Level = LogLevel.Debug, Message = "A multiplexed connection was closed because of an invalid frame: {Reason}")]
    private static partial void LogInvalidFrame(ILogger logger, string reason);

    [LoggerMessage(EventId = 5081, Level = LogLevel.Error, Message = "A multiplexed request failed because of an internal error. Trace {TraceId}.")]
    private static partial void LogFault(ILogger logger, Exception exception, string traceId);
}
