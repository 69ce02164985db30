using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Service.Certificates;

/// <summary>Holds the current certificates of a datacenter, reloads them when their files change, and reports their expiry. Safe for concurrent use.</summary>
internal sealed partial class RenewableCertificate : IDisposable
{
    // Tools renew certificates when a third of their time is left.
    private const double WarnBelow = 0.2;
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private readonly string _datacenter;
    private readonly CertificateUse _use;
    private readonly CertificateFiles? _files;
    private readonly Action<CertificateSet> _validate;
    private readonly Lock _reading = new();
    private volatile CertificateSet _current;
    private string? _digest;
    private string? _error;
    private long? _warnedAt;
    private (ILogger Logger, TimeProvider Time)? _watcher;
    private ITimer? _timer;
    private Meter? _meter;

    /// <summary>Holds certificates that never change.</summary>
    public RenewableCertificate(string datacenter, CertificateUse use, CertificateSet certificates, Action<CertificateSet> validate)
    {
        validate(certificates);
        (_datacenter, _use, _current, _validate) = (datacenter, use, certificates, validate);
    }

    /// <summary>Loads the certificates from files.</summary>
    /// <param name="datacenter">The name of the datacenter.</param>
    /// <param name="use">The purpose of the certificate.</param>
    /// <param name="files">The files.</param>
    /// <param name="validate">Throws <see cref="ArgumentException"/> if the certificates do not suit the purpose.</param>
    /// <exception cref="ArgumentException">The files cannot be used.</exception>
    public RenewableCertificate(string datacenter, CertificateUse use, CertificateFiles files, Action<CertificateSet> validate)
    {
        var content = files.Read();
        (_datacenter, _use, _files, _validate) = (datacenter, use, files, validate);
        (_current, _digest) = (content.Parse(), content.Digest);
        validate(_current);
    }

    /// <summary>The certificates for new connections.</summary>
    public CertificateSet Current => _current;

    /// <summary>Starts to check the files periodically, to publish the remaining validity, and to warn when less than a fifth of it is left.</summary>
    public void Watch(ILogger logger, TimeProvider time)
    {
        lock (_reading)
        {
            _watcher = (logger, time);
        }

        _meter = new Meter(_use.MeterName);
        _meter.CreateObservableGauge(
            _use.GaugeName,
            () => new Measurement<double>(
                (_current.ValidUntil - time.GetUtcNow().UtcDateTime).TotalSeconds, new KeyValuePair<string, object?>("datacenter", _datacenter)),
            "s",
            $"The time until this datacenter's {_use.Name} certificate expires.");
        _timer = time.CreateTimer(_ => Check(logger, time), null, TimeSpan.Zero, _use.CheckInterval);
    }

    /// <summary>Reloads the files if their content has changed and is valid, and returns <see cref="Current"/>.</summary>
    public CertificateSet Reload()
    {
        lock (_reading)
        {
            try
            {
                if (_files?.Read() is { } content && content.Digest != _digest)
                {
                    Replace(content);
                }

                _error = null;
            }
            catch (ArgumentException exception)
            {
                // The files may be only partly replaced, so the next check reads them again.
                if (_error != exception.Message && _watcher is { Logger: var logger })
                {
                    _error = exception.Message;
                    LogUnusable(logger, _use.Name, _datacenter, exception.Message);
                }
            }

            return _current;
        }
    }

    /// <summary>Ends the checks and disposes of the certificate. Established connections are not affected.</summary>
    public void Dispose()
    {
        _timer?.Dispose();
        _meter?.Dispose();
        _current.Certificate.Dispose();
    }

    private void Replace(CertificateFiles.Content content)
    {
        var renewed = content.Parse();
        _validate(renewed);
        if (_watcher?.Time.GetUtcNow() is { } now && _current.IsValidAt(now) && !renewed.IsValidAt(now))
        {
            throw new ArgumentException($"The new certificate is valid only from {renewed.ValidFrom:u} until {renewed.ValidUntil:u}.");
        }

        // The previous certificate is not disposed of, because handshakes in progress may still use it.
        (_current, _digest, _warnedAt) = (renewed, content.Digest, null);
        if (_watcher is { Logger: var logger })
        {
            LogRenewed(logger, _use.Name, _datacenter, renewed.ValidUntil);
        }
    }

    private void Check(ILogger logger, TimeProvider time)
    {
        lock (_reading)
        {
            var current = Reload();
            var isEnding = current.ValidUntil - time.GetUtcNow().UtcDateTime < WarnBelow * (current.ValidUntil - current.ValidFrom);
            if (isEnding && (_warnedAt is not { } last || time.GetElapsedTime(last) >= WarningInterval))
            {
                _warnedAt = time.GetTimestamp();
                LogEnding(logger, _use.Name, _datacenter, current.ValidUntil);
            }
        }
    }

    [LoggerMessage(
        6030,
        LogLevel.Warning,
        "The {Use} certificate of {Datacenter} is valid only until {End:u}. After that, new connections fail. " +
        "Replace its files; they are reloaded automatically")]
    private static partial void LogEnding(ILogger logger, string use, string datacenter, DateTime end);

    [LoggerMessage(6031, LogLevel.Information, "The {Use} certificate of {Datacenter} was reloaded and is valid until {End:u}")]
    private static partial void LogRenewed(ILogger logger, string use, string datacenter, DateTime end);

    [LoggerMessage(
        6032, LogLevel.Warning, "The changed {Use} certificate files of {Datacenter} cannot be used, so the previous certificate stays in use: {Reason}")]
    private static partial void LogUnusable(ILogger logger, string use, string datacenter, string reason);
}
