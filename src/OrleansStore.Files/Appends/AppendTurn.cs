namespace OrleansStore.Files.Appends;

/// <summary>One attempt of an append in a round. It is sent right after its predecessor, without waiting for that one's result.</summary>
internal sealed class AppendTurn
{
    // These are completed outside locks. With asynchronous continuations, a wait with a timeout would leave the scheduler of its caller.
    private readonly TaskCompletionSource _begun = new();
    private readonly TaskCompletionSource<ExpectedName?> _sent = new();

    public Task Begun => _begun.Task;

    /// <summary>Completes when the predecessor was sent or has given up. The result is null if this append cannot build on it.</summary>
    public Task<ExpectedName?> Predecessor { get; private set; } = Task.FromResult<ExpectedName?>(null);

    public bool HasSuccessor { get; private set; }

    public void Begin(AppendTurn? predecessor, bool hasSuccessor)
    {
        (Predecessor, HasSuccessor) = (predecessor?._sent.Task ?? Predecessor, hasSuccessor);
        _begun.SetResult();
    }

    /// <summary>Lets the successor proceed. Only the first call counts.</summary>
    public void Pass(ExpectedName? name) => _sent.TrySetResult(name);
}
