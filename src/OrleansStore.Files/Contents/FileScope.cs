using Microsoft.Extensions.Logging;
using OrleansStore.Files.Quotas;
using OrleansStore.Files.Records;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Contents;

/// <summary>The keyspace, the process and the timeout in which one file request runs.</summary>
internal sealed partial class FileScope(KeyspaceRouter router, RequestContext context)
{
    private static readonly TimeSpan BackgroundTimeout = TimeSpan.FromSeconds(10);

    public FileRuntime Runtime { get; } = FileRuntime.Of(router);

    /// <summary>Cancels the request if its caller loses its rights; null if the request is not supervised.</summary>
    public Service.Pipeline.Supervision? Supervision { get; init; }

    public FileRecords Records { get; } = new(router, context);

    public KeyspaceRouter Router => router;

    public FileRequestOptions Options => Runtime.Options;

    public DateTimeOffset Now => DateTimeOffset.FromUnixTimeMilliseconds(router.Wall.UnixMilliseconds);

    /// <summary>How far the time of the content's bucket was found to be ahead of our clock. Deadlines of copies are later by this much.</summary>
    public TimeSpan BucketLead { get; set; }

    /// <summary>How long the keyspace keeps what was replaced or deleted.</summary>
    public TimeSpan History => router.Rules.HistoryAge is { Ticks: > 0 } age ? age : StoreLimits.MaxHistoryAge;

    /// <summary>The size of the largest file that is stored in its name. Names are held in memory, so it is 0 while that is short.</summary>
    public int InlineBytes => router.Status.IsMemoryShort ? 0 : router.Rules.InlineBytes is > 0 and var bytes ? bytes : KeyspacePolicy.DefaultInlineBytes;

    /// <summary>Returns the rule of the directory that keeps the versions of a file; null if there is none.</summary>
    public VersionRule? RuleOf(StoreKey name) => router.Rules.Versions.OfFile(name.Bytes.Span);

    /// <summary>Returns a new file with the stamp that its directory asks for. The bucket adds the number.</summary>
    public StoreFileInfo Stamp(StoreFileInfo file) => router.Rules.Versions.Count > 0 && RuleOf(FileLimits.KeyOf(file.Path)) is { } rule
        ? file with { Stamp = rule.Stamp(file.Stamp, router.Wall) }
        : file;

    /// <summary>Refuses a change after which an old version and another file would share their blocks.</summary>
    public void RequireUnversioned(StoreRecord? name, string change)
    {
        if (name is not null && (RuleOf(name.Key) is not null || FileRecordLayout.StampOf(name.Value.Span) is not null))
        {
            throw new StoreException(ErrorCode.FileChanged, $"A file with versions cannot be {change}. Write or copy it instead. Nothing changed.");
        }
    }

    /// <summary>Begins an empty reservation of the file quota, for a file or for a part of an upload to it.</summary>
    public QuotaReservation Reserve(string path, StoreKey? part = null) => new(Runtime.LedgerOf(router), Records, path, part);

    /// <summary>Starts work that no caller waits for. It must only save time or space, because a failure is logged and nothing more.</summary>
    /// <param name="purpose">What the work does, as a phrase that follows "Could not".</param>
    /// <param name="work">The work.</param>
    public void Start(string purpose, Func<FileRecords, CancellationToken, ValueTask> work) => _ = TryAsync(purpose, work);

    /// <summary>Repeats work like that of <see cref="Start"/>, for the first time after one interval, until the result is disposed of.</summary>
    public IDisposable Repeat(TimeSpan interval, string purpose, Func<FileRecords, CancellationToken, ValueTask> work)
    {
        var timer = new PeriodicTimer(interval, router.Time);
        _ = RepeatAsync();
        return timer;

        async Task RepeatAsync()
        {
            while (await timer.WaitForNextTickAsync() && !Runtime.Stopping.IsCancellationRequested)
            {
                await TryAsync(purpose, work);
            }
        }
    }

    [LoggerMessage(Message = "Could not {Purpose}.")]
    private static partial void LogFailure(ILogger logger, LogLevel level, Exception failure, string purpose);

    private async Task TryAsync(string purpose, Func<FileRecords, CancellationToken, ValueTask> work)
    {
        try
        {
            await work(new FileRecords(router, BackgroundTimeout), Runtime.Stopping);
        }
        catch (Exception failure)
        {
            var isExpected = failure is StoreException || Runtime.Stopping.IsCancellationRequested;
            LogFailure(Runtime.Logger, isExpected ? LogLevel.Debug : LogLevel.Error, failure, purpose);
        }
    }
}
