using System.Runtime.CompilerServices;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Writing;

namespace OrleansStore.Backup.Hosting;

/// <summary>The facts that a process keeps about one target, so that a backup costs only its changes. Safe for concurrent use.</summary>
internal sealed class TargetMemory(TimeProvider time)
{
    private const long MinCheckedBytes = 4 * 1024 * 1024;
    private const long Never = long.MinValue;
    private static readonly TimeSpan SampleInterval = TimeSpan.FromHours(1);

    private long _checkedAt = Never;
    private BackupManifest? _committed;
    private ParentCheck? _finding;
    private StrongBox<BackupId>? _unreadable;

    public SummaryCache Summaries { get; } = new();

    /// <summary>The lost objects that a check beside the backups has found, until a backup has written them again.</summary>
    public ParentCheck? Finding
    {
        get => Volatile.Read(ref _finding);
        set => Volatile.Write(ref _finding, value);
    }

    /// <inheritdoc cref="RunOptions.Unreadable"/>
    public BackupId? Unreadable => Volatile.Read(ref _unreadable)?.Value;

    public void NoteUnreadable(BackupId backup) =>
        Volatile.Write(ref _unreadable, new(Unreadable is { } known && known.Sequence > backup.Sequence ? known : backup));

    /// <summary>Returns <see cref="RunOptions.CheckedBytes"/>. The runs of an hour together read about one full sample.</summary>
    public long ChooseCheckedBytes()
    {
        var share = Volatile.Read(ref _checkedAt) is var last and not Never ? Math.Min(1, time.GetElapsedTime(last) / SampleInterval) : 1;
        return Math.Max(MinCheckedBytes, (long)(share * RunOptions.MaxCheckedBytes));
    }

    /// <summary>Returns the frequent backup that this process has made last, unless a later run has begun. Each run takes it.</summary>
    public BackupManifest? TakeCommitted() => Interlocked.Exchange(ref _committed, null);

    public void NoteCommitted(BackupManifest manifest, RunOptions options)
    {
        Interlocked.CompareExchange(ref _finding, null, options.Finding);
        if (options.CheckedBytes is not null)
        {
            Volatile.Write(ref _checkedAt, time.GetTimestamp());
        }

        if (options.IsFrequent)
        {
            Volatile.Write(ref _committed, manifest);
            Summaries.Add(manifest.Summary);
        }
    }
}
