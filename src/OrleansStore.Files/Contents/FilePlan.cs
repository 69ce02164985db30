namespace OrleansStore.Files.Contents;

/// <summary>One attempt of a transaction on the records of files. Each guard comes with what its failure means.</summary>
internal sealed class FilePlan
{
    private readonly List<(Guard Guard, Func<StoreException>? Failure)> _guards = [];
    private readonly List<Operation> _steps = [];
    private readonly List<(NewBlock Block, StoreKey Key, int Guard)> _blocks = [];

    /// <summary>The index that the next step gets in the results.</summary>
    public int StepCount => _steps.Count;

    public IEnumerable<Guard> Guards => _guards.Select(entry => entry.Guard);

    public IReadOnlyList<Operation> Steps => _steps;

    /// <summary>Is called when the transaction is on its way, before its result is known.</summary>
    public Action? OnSent { get; set; }

    public static StoreException Contended() => new(ErrorCode.Throttled, "Other writes kept changing the file. Nothing changed. Try again.", isTransient: true);

    public static StoreException UploadGone() =>
        new(ErrorCode.UploadNotFound, "The upload does not exist. It may have been committed or aborted, or it may have expired.");

    /// <summary>Plans and performs a transaction, and plans it again while records that the plan has read keep changing.</summary>
    /// <param name="scope">The request.</param>
    /// <param name="planAsync">Fills a new plan.</param>
    /// <param name="cancellationToken">Ends the waiting, but not a write that was sent.</param>
    /// <exception cref="StoreException">A required guard failed, the write was refused, or the timeout has passed.</exception>
    public static async ValueTask<WriteResult> RunAsync(FileScope scope, Func<FilePlan, ValueTask> planAsync, CancellationToken cancellationToken)
    {
        MonotonicTime? firstConflict = null;
        for (var conflicts = 0; ; conflicts++)
        {
            var plan = new FilePlan();
            await planAsync(plan);
            var result = await plan.SendAsync(scope, cancellationToken);
            if (result.Status != WriteStatus.PreconditionFailed)
            {
                plan._blocks.ForEach(static named => named.Block.OnNamed(named.Key));
                return result;
            }

            if (plan.FailureOf(result.FailedGuard!.Value) is { } failure)
            {
                throw failure;
            }

            if (plan._blocks.Find(named => named.Guard == result.FailedGuard) is ({ } block, var key, _))
            {
                await block.StoreAgainAsync(key, cancellationToken);
                continue;
            }

            if (scope.Router.Now - (firstConflict ??= scope.Router.Now) >= scope.Records.Context.Timeout)
            {
                throw Contended();
            }

            // Without a pause, the callers that are nearest to the leader would always win.
            var pause = TimeSpan.FromMilliseconds(scope.Runtime.Random.Next(1 << Math.Min(conflicts, 6)));
            await Task.Delay(pause, scope.Router.Time, cancellationToken);
        }
    }

    /// <summary>Adds a guard whose failure ends the request.</summary>
    public void Require(Guard guard, Func<StoreException> failure) => _guards.Add((guard, failure));

    /// <summary>Requires that an upload still owns its content.</summary>
    public void RequireUpload(ContentId content) => Require(Guard.Exists(ContentKeys.Of(ContentKind.Upload, content)), UploadGone);

    /// <summary>Makes the plan depend on what it has read under a key. If that has changed, the request plans again.</summary>
    public void DependOn(StoreKey key, StoreRecord? record) => DependOn(record is null ? Guard.NotExists(key) : Guard.RevisionIn(key, record.ModifyRevision));

    /// <summary>Adds a guard after whose failure the request plans again.</summary>
    public void DependOn(Guard guard) => _guards.Add((guard, null));

    public void Add(Operation step) => _steps.Add(step);

    /// <summary>Adds the guards and steps of another plan, which names no block.</summary>
    public void Add(FilePlan other)
    {
        _guards.AddRange(other._guards);
        _steps.AddRange(other._steps);
    }

    /// <summary>Names a block. The plan must also create or compare the owner of its content.</summary>
    /// <param name="block">The stored block.</param>
    /// <param name="part">Its part.</param>
    /// <param name="end">The offset in the part at which it ends.</param>
    public void Add(NewBlock block, ulong part, long end)
    {
        var key = ContentKeys.Block(block.Content, part, end);
        var (put, deadline) = block.Name(key);
        _blocks.Add((block, key, _guards.Count));
        _guards.Add((deadline, null));
        _steps.Add(put);
    }

    /// <summary>Returns the error that the failure of a guard means; null if another attempt may succeed.</summary>
    public StoreException? FailureOf(int guard) => _guards[guard].Failure?.Invoke();

    private async ValueTask<WriteResult> SendAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var transaction = new Transaction([.. Guards], [.. _steps]);
        SetMayBeNamed(true);
        try
        {
            var write = scope.Records.WriteAsync(transaction, cancellationToken);
            OnSent?.Invoke();
            var result = await write;
            SetMayBeNamed(result.Status == WriteStatus.Applied);
            return result;
        }
        catch (StoreException refusal) when (refusal.Code != ErrorCode.OutcomeUnknown)
        {
            SetMayBeNamed(false);
            throw;
        }
    }

    private void SetMayBeNamed(bool mayBeNamed)
    {
        foreach (var (block, _, _) in _blocks)
        {
            block.MayBeNamed = mayBeNamed;
        }
    }
}
