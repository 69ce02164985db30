using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Certificates;

/// <summary>Holds the current certificates of a datacenter, reloads them when their files change, and reports their expiry. Safe for concurrent use.</summary>
internal sealed partial class RenewableCertificate : IDisposable
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);
    private static readonly string[] MutualRoles = [CertificateSet.ServerRole, CertificateSet.ClientRole];

    private readonly string _datacenter;
    private readonly CertificateUse _use;
    private readonly CertificateFiles? _files;
    private readonly Action<CertificateSet> _validate;
    private readonly Lock _reading = new();
    private volatile CertificateSet _current;
    private string? _digest;
    private volatile string? _error;
    private volatile string? _missingRole;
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

    /// <summary>The results of the periodic checks; null before <see cref="Watch"/>.</summary>
    public WorkRecord? Checks { get; private set; }

    /// <summary>Lists the warnings for the status of the datacenter.</summary>
    public IEnumerable<ReadinessReason> ListWarnings(DateTimeOffset now)
    {
        if (DescribeEnd(now) is { } ending)
        {
            yield return new(ReadinessCodes.CertificateExpiring, ending, IsBlocking: false);
        }

        if ((_error ?? _missingRole) is { } error)
        {
            yield return new(ReadinessCodes.CertificateUnusable, $"{_datacenter} cannot use its {_use.Name} certificate files: {error}", IsBlocking: false);
        }
    }

    /// <summary>Starts to check the files periodically, to publish the remaining validity, and to warn before it ends.</summary>
    public void Watch(ILogger logger, TimeProvider time)
    {
        lock (_reading)
        {
            _watcher = (logger, time);
            if ((_missingRole = FindMissingRole(_current)) is { } missing)
            {
                LogWarning(logger, missing);
            }
        }

        _meter = new Meter(_use.MeterName);
        _meter.CreateObservableGauge(
            _use.GaugeName,
            () => new Measurement<double>(
                (_current.EarliestEnd - time.GetUtcNow().UtcDateTime).TotalSeconds, new KeyValuePair<string, object?>("datacenter", _datacenter)),
            "s",
            $"The time until this datacenter's {_use.Name} certificate, its chain or a trusted authority expires.");
        var checks = Checks = new WorkRecord($"certificate/{_use.Name}", isRepeated: true, time, logger);
        _timer = time.CreateTimer(_ => checks.Run(() => Check(logger, time)), null, TimeSpan.Zero, _use.CheckInterval);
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
        var now = (_watcher?.Time ?? TimeProvider.System).GetUtcNow();
        if (_current.IsValidAt(now) && !renewed.IsValidAt(now))
        {
            throw new ArgumentException($"The new certificate is valid only from {renewed.ValidFrom:u} until {renewed.ValidUntil:u}.");
        }

        var missingRole = FindMissingRole(renewed);
        if (missingRole is not null && FindMissingRole(_current) is null)
        {
            throw new ArgumentException(missingRole);
        }

        if (_use.IsMutual && MutualRoles.Any(role => _current.TrustsItself(role, now) && !renewed.TrustsItself(role, now)))
        {
            throw new ArgumentException(
                $"The authorities in {_files!.AuthorityPath} do not validate the certificate. Append its intermediate certificates to it, " +
                "or first add its authority in every datacenter.");
        }

        // The previous certificate is not disposed of, because handshakes in progress may still use it.
        (_current, _digest, _warnedAt, _missingRole) = (renewed, content.Digest, null, missingRole);
        if (_watcher is { Logger: var logger })
        {
            LogRenewed(logger, _use.Name, _datacenter, renewed.EarliestEnd);
        }
    }

    private void Check(ILogger logger, TimeProvider time)
    {
        lock (_reading)
        {
            Reload();
            if (DescribeEnd(time.GetUtcNow()) is { } ending && (_warnedAt is not { } last || time.GetElapsedTime(last) >= WarningInterval))
            {
                _warnedAt = time.GetTimestamp();
                LogWarning(logger, ending);
            }

            if (_error is { } error)
            {
                throw new InvalidDataException(error);
            }
        }
    }

    private string? FindMissingRole(CertificateSet certificates) => _use.IsMutual && !MutualRoles.All(certificates.HasRole)
        ? $"Peers refuse {certificates.Certificate.Subject}, because its extended key usage must include both serverAuth and clientAuth."
        : null;

    private string? DescribeEnd(DateTimeOffset now) => _current.FindEnding(now) is { } part
        ? $"The {_use.Name} certificate of {_datacenter} {(part.End < now.UtcDateTime ? "was" : "is")} valid only until {part.End:u}, the expiry of " +
            $"{part.Subject}. New connections that depend on it fail from then on. Replace it in the files, which are reloaded automatically."
        : null;

    [LoggerMessage(6030, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);

    [LoggerMessage(6031, LogLevel.Information, "The {Use} certificate of {Datacenter} was reloaded and is valid until {End:u}")]
    private static partial void LogRenewed(ILogger logger, string use, string datacenter, DateTime end);

    [LoggerMessage(
        6032, LogLevel.Warning, "The changed {Use} certificate files of {Datacenter} cannot be used, so the previous certificate stays in use: {Reason}")]
    private static partial void LogUnusable(ILogger logger, string use, string datacenter, string reason);
}
