using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;
using OrleansStore.Service.Certificates;
using OrleansStore.Service.Work;

namespace OrleansStore.Http.Authentication;

/// <summary>Keeps the signing keys of one OpenID issuer current, from the issuer or from a file, in the background and on demand.</summary>
/// <remarks>
/// The framework's <c>ConfigurationManager</c> refuses the first tokens with a new key, and does not report whether the issuer is down. Safe for concurrent
/// use.
/// </remarks>
internal sealed partial class IssuerKeys : IDisposable
{
    /// <summary>The interval of the background fetch, which removes the keys that the issuer has withdrawn.</summary>
    public static readonly TimeSpan FetchInterval = TimeSpan.FromMinutes(5);

    /// <summary>The shortest time between two fetches, so that forged tokens cannot overload the issuer.</summary>
    public static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long keys are used while the issuer is down.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromHours(24);

    private readonly OpenIdOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _disposal = new();
    private readonly ITimer _timer;
    private readonly WorkRecord _results;
    private readonly Lock _lock = new();
    private volatile Fetched? _fetched;
    private Task<bool>? _fetch;
    private long _fetchEndedAt;

    public IssuerKeys(OpenIdOptions options, TimeProvider time, ILogger log, WorkRecord results)
    {
        (_options, _time, _log, _results) = (options, time, log, results);
        _timer = time.CreateTimer(static self => _ = ((IssuerKeys)self!).RefreshAsync(), this, TimeSpan.Zero, FetchInterval);
    }

    /// <summary>The public keys. The array is the same object for as long as the issuer publishes the same keys.</summary>
    public SecurityKey[] Current => _fetched is { } fetched && _time.GetElapsedTime(fetched.At) < MaxAge ? fetched.Keys : [];

    /// <summary>Fetches the keys, or shares a fetch that is running or has just ended. The result is whether the fetch succeeded.</summary>
    public Task<bool> RefreshAsync()
    {
        lock (_lock)
        {
            return _fetch is null || (_fetch.IsCompleted && _time.GetElapsedTime(_fetchEndedAt) >= MinInterval)
                ? _fetch = FetchAsync(wasFailing: _fetch is { IsCompletedSuccessfully: true, Result: false })
                : _fetch;
        }
    }

    public void Dispose()
    {
        if (!_disposal.IsCancellationRequested)
        {
            _timer.Dispose();
            _disposal.Cancel();
            _disposal.Dispose();
        }
    }

    private async Task<bool> FetchAsync(bool wasFailing)
    {
        try
        {
            var path = _options.KeyPath;
            var text = path is null ? await IssuerDiscovery.DownloadKeysAsync(_options, _time, _disposal.Token) : CertificateFiles.ReadText(path);
            var keys = _fetched is { } known && known.Text == text ? known.Keys
                : path is null ? IssuerKeyParser.ParseSet(text)
                : IssuerKeyParser.ParseFile(text, path);
            _fetched = new Fetched(text, keys, _time.GetTimestamp());
            _results.NoteSuccess();
            if (wasFailing)
            {
                LogRecovered(_log, _options.Issuer);
            }

            return true;
        }
        catch (Exception failure)
        {
            // Nothing that the issuer sends may stop the store. The message can quote the issuer, so it is escaped.
            var reason = JsonEncodedText.Encode(Describe(failure), JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value;
            _results.NoteFailure(new IOException(reason));
            if (!wasFailing && !_disposal.IsCancellationRequested)
            {
                LogUnreachable(_log, _options.Issuer, reason);
            }

            return false;
        }
        finally
        {
            _fetchEndedAt = _time.GetTimestamp();
        }
    }

    // The inner exception of a failed handshake says what is wrong with the certificate.
    private static string Describe(Exception failure) =>
        string.Concat((failure is HttpRequestException ? failure.GetBaseException() : failure).Message.EnumerateRunes().Take(500));

    [LoggerMessage(
        EventId = 5040, Level = LogLevel.Warning,
        Message = "The keys of the OpenID issuer {Issuer} cannot be fetched, so its tokens get status 503 unless their key is already known: {Reason}")]
    private static partial void LogUnreachable(ILogger logger, string issuer, string reason);

    [LoggerMessage(EventId = 5041, Level = LogLevel.Information, Message = "The keys of the OpenID issuer {Issuer} were fetched again.")]
    private static partial void LogRecovered(ILogger logger, string issuer);

    private sealed record Fetched(string Text, SecurityKey[] Keys, long At);
}
