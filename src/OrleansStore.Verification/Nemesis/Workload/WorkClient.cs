using System.Globalization;
using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>One workload client. It runs operations sequentially through one datacenter and records the results.</summary>
internal sealed class WorkClient
{
    // Percentages.
    private const int NamedWrites = 30;
    private const int RepeatsOfDecided = 10;
    private const int Inquiries = 50;

    private const int MaxCopies = 4;

    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(20);

    private readonly ushort _number;
    private readonly IStore _store;
    private readonly KeyFamilies _families;
    private readonly SplitMix64 _random;
    private readonly WorkProgress _progress;
    private readonly NemesisClock _clock;
    private readonly WorkScript _script;
    private readonly string _run;
    private readonly List<string> _contradictions = [];
    private readonly SortedDictionary<ErrorCode, string> _refusals = [];
    private int _named;

    /// <param name="number">Which client it is, from 0.</param>
    /// <param name="store">The store through the client's datacenter.</param>
    /// <param name="families">The keys.</param>
    /// <param name="run">A string unique to this run, used in request ids.</param>
    /// <param name="random">For the choices of this client.</param>
    /// <param name="progress">The state shared by all clients.</param>
    /// <param name="clock">The time of the run.</param>
    public WorkClient(int number, IStore store, KeyFamilies families, string run, SplitMix64 random, WorkProgress progress, NemesisClock clock)
    {
        (_number, _store, _families, _run, _random, _progress, _clock) = ((ushort)number, store, families, run, random, progress, clock);
        _script = new WorkScript(_number, families, random.Fork(), progress.NextValue);
    }

    /// <summary>The operations that the client performed.</summary>
    public OperationLog Log { get; } = new();

    /// <summary>How often the client sent a write again, whether or not it already knew the outcome.</summary>
    public int Repeats { get; private set; }

    /// <summary>One sentence for each case of conflicting responses to the same request id.</summary>
    public IReadOnlyList<string> Contradictions => _contradictions;

    /// <summary>The first permanent rejection for each error code. All requests of this client are valid, so each is a violation.</summary>
    public IReadOnlyCollection<string> Refusals => _refusals.Values;

    /// <summary>Runs operations until it is cancelled. An operation in flight is completed first.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var next = _clock.Now + (_progress.Interval * (_random.Next(1000) / 1000.0));
        try
        {
            while (!stop.IsCancellationRequested)
            {
                await _clock.WaitUntilAsync(next, stop).ConfigureAwait(false);
                var operation = _script.Next();
                operation.Begin = _clock.Now.Ticks;
                operation = await PerformAsync(operation).ConfigureAwait(false);
                Record(operation);

                // A late client does not catch up by sending faster: that would change the load.
                next = Later(next + _progress.Interval, _clock.Now);
                if (!operation.IsAnswered)
                {
                    next = Later(next, _clock.Now + PauseAfterFailure);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // Cancelled while waiting to send the next operation.
        }
    }

    /// <summary>Reads a key, and records it.</summary>
    /// <returns>Whether there was an answer.</returns>
    public Task<bool> ReadAsync(int key) => AskAsync(new OperationRecord { Kind = WorkKind.Get, Key = key });

    /// <summary>Writes a key, and records it.</summary>
    /// <returns>Whether there was an answer.</returns>
    public Task<bool> PutAsync(int key) => AskAsync(new OperationRecord { Kind = WorkKind.Put, Key = key, Value = _progress.NextValue() });

    private async Task<bool> AskAsync(OperationRecord operation)
    {
        (operation.Client, operation.Begin) = (_number, _clock.Now.Ticks);
        operation = await PerformAsync(operation).ConfigureAwait(false);
        Record(operation);
        return operation.IsAnswered;
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private void Record(in OperationRecord operation)
    {
        Log.Add(operation);
        _script.Observe(operation);
        if (operation.IsAnswered)
        {
            _progress.Answer(_number, operation.EndTime);
        }
    }

    private async Task<OperationRecord> PerformAsync(OperationRecord operation)
    {
        try
        {
            operation = operation.Kind == WorkKind.Get ? await GetAsync(operation).ConfigureAwait(false) : await WriteAsync(operation).ConfigureAwait(false);
        }
        catch (StoreException e)
        {
            NoteRefusal(operation, e);
            (operation.Status, operation.Error) = (WorkStatus.Failed, WorkAnswer.CodeOf(e));
        }

        operation.End = operation.End == 0 ? _clock.Now.Ticks : operation.End;
        return operation;
    }

    private async Task<OperationRecord> GetAsync(OperationRecord operation)
    {
        var item = await _store.GetAsync(_families.KeyOf(operation.Key)).ConfigureAwait(false);
        operation.Status = item is null ? WorkStatus.NotFound : WorkStatus.Found;
        operation.Value = item is null ? 0 : WorkValue.Decode(item.Value.Span);
        operation.Revision = item?.Revision.Value ?? 0;
        return operation;
    }

    private async Task<OperationRecord> WriteAsync(OperationRecord operation)
    {
        var transaction = WorkRequest.Of(operation, _families);
        return _script.Draw(NamedWrites)
            ? await WriteNamedAsync(operation, transaction).ConfigureAwait(false)
            : await WriteOnceAsync(operation, transaction).ConfigureAwait(false);
    }

    /// <summary>Writes with a request id generated by the client library. If the outcome is unknown, it sometimes queries the store for it.</summary>
    private async Task<OperationRecord> WriteOnceAsync(OperationRecord operation, Transaction transaction)
    {
        var (outcome, id) = await CommitAsync(transaction, options: null).ConfigureAwait(false);
        operation = WorkAnswer.Apply(operation, outcome);
        if (outcome is null && _script.Draw(Inquiries))
        {
            try
            {
                return WorkAnswer.Apply(operation, await _store.GetOutcomeAsync(_families.KeyOf(operation.Key), id).ConfigureAwait(false));
            }
            catch (StoreException e)
            {
                // The query failed, so the outcome stays unknown.
                NoteRefusal(operation, e);
            }
        }

        return operation;
    }

    /// <summary>
    /// Writes with an idempotency key. The write is sent again if its outcome is unknown, and sometimes if it is known. It must take effect only once.
    /// </summary>
    private async Task<OperationRecord> WriteNamedAsync(OperationRecord operation, Transaction transaction)
    {
        var options = new WriteOptions { IdempotencyKey = string.Create(CultureInfo.InvariantCulture, $"{_run}-{_number}-{++_named}") };
        var (first, _) = await CommitAsync(transaction, options).ConfigureAwait(false);
        for (var copies = 1; first is null && copies < MaxCopies; copies++)
        {
            first = await RepeatAsync(operation, transaction, options).ConfigureAwait(false);
        }

        // The operation ends here. The repeat below is only a check and does not count towards its latency.
        operation.End = _clock.Now.Ticks;
        if (first is not null && _script.Draw(RepeatsOfDecided)
            && await RepeatAsync(operation, transaction, options).ConfigureAwait(false) is { } second
            && !WorkAnswer.Agree(first, second))
        {
            _contradictions.Add(
                $"client {_number} sent the {operation.Kind} of {_families.KeyOf(operation.Key)} under {options.IdempotencyKey} again; " +
                $"first it was {first}, then {second}");
        }

        return WorkAnswer.Apply(operation, first);
    }

    /// <returns>The outcome, which is null if it is unknown, and the id of the write.</returns>
    private async Task<(WriteOutcome? Outcome, RequestId Id)> CommitAsync(Transaction transaction, WriteOptions? options)
    {
        try
        {
            var outcome = await _store.CommitAsync(transaction, options).ConfigureAwait(false);
            return (outcome, outcome.RequestId);
        }
        catch (OutcomeUnknownException unknown)
        {
            return (null, unknown.RequestId);
        }
    }

    /// <returns>Null if this attempt failed or has an unknown outcome, which says nothing about earlier attempts.</returns>
    private async Task<WriteOutcome?> RepeatAsync(OperationRecord operation, Transaction transaction, WriteOptions options)
    {
        Repeats++;
        try
        {
            return (await CommitAsync(transaction, options).ConfigureAwait(false)).Outcome;
        }
        catch (StoreException e)
        {
            NoteRefusal(operation, e);
            return null;
        }
    }

    private void NoteRefusal(in OperationRecord operation, StoreException refusal)
    {
        if (!refusal.IsTransient)
        {
            _refusals.TryAdd(
                refusal.Code, $"the {operation.Kind} of {_families.KeyOf(operation.Key)} by client {_number} was refused: {refusal.Code}, {refusal.Message}");
        }
    }
}
