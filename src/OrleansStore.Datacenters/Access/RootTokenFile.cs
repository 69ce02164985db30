using Microsoft.Extensions.Logging;
using OrleansStore.Service.Access;

namespace OrleansStore.Datacenters.Access;

/// <summary>The hash of the root token, from a file that may appear, change and vanish at any time.</summary>
/// <remarks>The file is read on demand, when the last reading is older than <see cref="MaxAge"/>. Safe for concurrent use.</remarks>
internal sealed partial class RootTokenFile : IRootTokenSource
{
    public const int MaxBytes = 1024;

    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();
    private volatile Content _content = Content.Absent;
    private long _readAt;

    public RootTokenFile(string path, TimeProvider time, ILogger logger)
    {
        (FilePath, _time, _logger) = (Path.GetFullPath(path), time, logger);
        Reload();
    }

    public string FilePath { get; }

    public TokenHash? Hash => Current.Hash;

    /// <summary>A sentence for the operator; null if the file does not exist.</summary>
    public string? Warning => Current.Warning;

    private Content Current
    {
        get
        {
            if (_time.GetElapsedTime(Volatile.Read(ref _readAt)) >= MaxAge)
            {
                Reload();
            }

            return _content;
        }
    }

    public void Reload()
    {
        lock (_lock)
        {
            // Set first, so that a slow disk delays only this caller.
            Volatile.Write(ref _readAt, _time.GetTimestamp());
            var content = Read();
            if (content == _content)
            {
                return;
            }

            _content = content;
            if (content.Warning is { } warning)
            {
                LogWarning(_logger, warning);
            }
            else
            {
                LogRemoved(_logger, FilePath);
            }
        }
    }

    private Content Read()
    {
        try
        {
            if (!Path.Exists(FilePath))
            {
                return Content.Absent;
            }

            // A pipe or device has no length, and opening it could block.
            var file = new FileInfo(File.ResolveLinkTarget(FilePath, returnFinalTarget: true)?.FullName ?? FilePath);
            return file is { Exists: true, Length: > 0 and <= MaxBytes }
                ? Parse(File.ReadAllText(file.FullName).Trim())
                : Unusable($"it must be a regular file of 1 to {MaxBytes} bytes");
        }
        catch (Exception reason) when (reason is IOException or UnauthorizedAccessException)
        {
            return Unusable(reason.Message.TrimEnd('.'));
        }
    }

    private Content Parse(string text) =>
        TokenHash.TryParse(text, out var hash)
            ? new(hash, $"The root token of {FilePath} has all rights. Delete the file when an administrator has a token of its own.")
        : AccessTokens.IsToken(text) ? Unusable("it contains a token, but must contain the hash of a token")
        : Unusable("it must contain sha256: and 64 hexadecimal digits");

    private Content Unusable(string reason) =>
        new(null, $"There is no root token, because {FilePath} cannot be used: {reason}. Replace it with `ostore access root-token`, or delete it.");

    [LoggerMessage(6500, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);

    [LoggerMessage(6501, LogLevel.Information, "There is no root token any more, because {Path} was removed")]
    private static partial void LogRemoved(ILogger logger, string path);

    private sealed record Content(TokenHash? Hash, string? Warning)
    {
        public static readonly Content Absent = new(null, null);
    }
}
