using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Targets;

namespace OrleansStore.Backup.Operations;

/// <summary>The progress of a long operation, which its work updates. Safe for concurrent use.</summary>
internal sealed class RunningOperation(OperationStatus initial)
{
    private const int MaxNotes = 1000;

    private readonly Lock _gate = new();
    private readonly List<TargetCalls> _calls = [];
    private OperationStatus _status = initial;
    private Func<long>? _readRecords;

    public OperationStatus Status
    {
        get
        {
            lock (_gate)
            {
                return _status with
                {
                    Records = _readRecords?.Invoke() ?? _status.Records,
                    Retrying = _calls.Select(static calls => calls.Retrying).FirstOrDefault(static failure => failure is not null),
                };
            }
        }
    }

    /// <summary>Completes when the operation has ended. It never faults.</summary>
    public Task Completion { get; set; } = Task.CompletedTask;

    /// <summary>Completed when an operator cancels the operation.</summary>
    public TaskCompletionSource Cancellation { get; } = new();

    public string? Step
    {
        get => Status.Step;
        set => Update(status => status with { Step = value });
    }

    public long Records
    {
        get => Status.Records;
        set => Update(status => status with { Records = value });
    }

    public long? TotalRecords
    {
        get => Status.TotalRecords;
        set => Update(status => status with { TotalRecords = value });
    }

    public BackupId? Backup
    {
        get => Status.Backup;
        set => Update(status => status with { Backup = value });
    }

    /// <summary>Takes <see cref="Records"/> from a counter until this is called with null.</summary>
    public void FollowRecords(Func<long>? counter)
    {
        lock (_gate)
        {
            (_status, _readRecords) = (Status, counter);
        }
    }

    /// <summary>Shows in the status when some calls are being repeated, and in the notes that they were.</summary>
    public TargetCalls Follow(TargetCalls calls)
    {
        lock (_gate)
        {
            _calls.Add(calls);
            return calls;
        }
    }

    /// <summary>Adds a remark for the user. Remarks after the first thousand are dropped.</summary>
    public void AddNote(string note) => Update(status => status.Notes.Count switch
    {
        MaxNotes => status,
        MaxNotes - 1 => status with { Notes = [.. status.Notes, "Further notes were left out."] },
        _ => status with { Notes = [.. status.Notes, note] },
    });

    public void End(DateTimeOffset now, StoreException? error)
    {
        FollowRecords(null);
        lock (_gate)
        {
            _calls.Select(static calls => calls.Report).OfType<string>().ToList().ForEach(AddNote);
            _calls.Clear();
        }

        Update(status => status with { Ended = now, Error = error, Step = error is null ? null : status.Step });
    }

    private void Update(Func<OperationStatus, OperationStatus> change)
    {
        lock (_gate)
        {
            _status = change(_status);
        }
    }
}
