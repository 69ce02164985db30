using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Datacenters.Links;

/// <content>Monitors certificate expiry and reloads certificates while the process runs.</content>
public sealed partial class PeerCredentials
{
    // Tools renew certificates when a third of their time is left.
    private const double WarnBelow = 0.2;
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMinutes(10);

    private readonly PeerCertificateFiles? _files;
    private readonly Lock _reading = new();
    private string? _digest;
    private string? _error;
    private ILogger? _logger;
    private ITimer? _watch;
    private Meter? _meter;

    internal PeerCredentials(string datacenter, PeerCertificateFiles files)
    {
        (_datacenter, _files) = (datacenter, files);
        _digest = files.ReadDigest();
        var (certificate, chain, authorities) = files.Read();
        _material = Material.Create(datacenter, certificate, chain, authorities);
    }

    /// <summary>
    /// Publishes the remaining validity of the certificate as a metric, and warns when less than a fifth of its lifetime is left. Runs until
    /// <see cref="Dispose"/>.
    /// </summary>
    /// <param name="logger">Receives the warnings about expiry and about unusable files.</param>
    /// <param name="time">The clock.</param>
    public void Watch(ILogger logger, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(logger);
        ArgumentNullException.ThrowIfNull(time);
        _logger = logger;
        _meter = new Meter(LinkMetrics.MeterName);
        _meter.CreateObservableGauge(
            "orleansstore.links.certificate_left",
            () => new Measurement<double>(LeftAt(time.GetUtcNow()).TotalSeconds, new KeyValuePair<string, object?>("datacenter", _datacenter)),
            "s",
            "The time until this datacenter's certificate expires.");
        _watch = time.CreateTimer(_ => CheckFiles(time.GetUtcNow()), null, TimeSpan.Zero, WatchInterval);
    }

    private TimeSpan LeftAt(DateTimeOffset now) => _material.ValidUntil - now.UtcDateTime;

    private void CheckFiles(DateTimeOffset now)
    {
        var material = ReadAgain();
        if (LeftAt(now) < WarnBelow * (material.ValidUntil - material.ValidFrom))
        {
            LogEnding(_logger!, _datacenter, material.ValidUntil);
        }
    }

    /// <summary>Reloads the files if their content has changed and is valid.</summary>
    private Material ReadAgain()
    {
        if (_files is not { } files)
        {
            return _material;
        }

        lock (_reading)
        {
            try
            {
                var digest = files.ReadDigest();
                if (digest != _digest)
                {
                    var (certificate, chain, authorities) = files.Read();

                    // The previous certificate is not disposed of, because handshakes in progress may still use it.
                    _material = Material.Create(_datacenter, certificate, chain, authorities);
                    (_digest, _error) = (digest, null);
                    if (_logger is { } logger)
                    {
                        LogRenewed(logger, _datacenter, _material.ValidUntil);
                    }
                }
            }
            catch (ArgumentException exception)
            {
                // The files may be only partly replaced. Keep the previous credentials, and check again at the next connection.
                if (_error != exception.Message && _logger is { } logger)
                {
                    _error = exception.Message;
                    LogUnusable(logger, _datacenter, exception.Message);
                }
            }

            return _material;
        }
    }

    private void EndWatch()
    {
        _watch?.Dispose();
        _meter?.Dispose();
    }

    [LoggerMessage(
        6030,
        LogLevel.Warning,
        "The certificate of {Datacenter} expires at {End:u}, and no link to another datacenter can be established after that. Replace its files; " +
        "they are reloaded automatically")]
    private static partial void LogEnding(ILogger logger, string datacenter, DateTime end);

    [LoggerMessage(6031, LogLevel.Information, "The certificate of {Datacenter} was replaced by one that is valid until {End:u}")]
    private static partial void LogRenewed(ILogger logger, string datacenter, DateTime end);

    [LoggerMessage(6032, LogLevel.Warning, "The changed certificate files of {Datacenter} cannot be used, so the previous certificate stays in use: {Reason}")]
    private static partial void LogUnusable(ILogger logger, string datacenter, string reason);
}
