namespace OrleansStore.Buckets.Commands;

/// <summary>The kinds of bucket command. The values are part of the log and wire formats: append only, 0 is never valid.</summary>
public enum CommandKind : byte
{
    /// <summary>Changes records: <see cref="TransactionCommand"/>.</summary>
    Transaction = 1,

    /// <summary>Makes the outcome of a request final: <see cref="SettleOutcomeCommand"/>.</summary>
    SettleOutcome = 2,

    /// <summary>Lets time pass: <see cref="AdvanceTimeCommand"/>.</summary>
    AdvanceTime = 3,

    /// <summary>Allows newer formats: <see cref="RaiseFeatureLevelCommand"/>.</summary>
    RaiseFeatureLevel = 4,

    /// <summary>
    /// Changes records using features that the first releases lack (<see cref="OrleansStore.Transaction.IsExtended"/>): <see cref="TransactionCommand"/>. From
    /// feature level 2 on.
    /// </summary>
    ExtendedTransaction = 5,

    /// <summary>Votes on a part of a transaction over several buckets: <see cref="PrepareCommand"/>. From feature level 2 on.</summary>
    Prepare = 6,

    /// <summary>Commits, aborts or queries such a part: <see cref="ResolveCommand"/>. From feature level 2 on.</summary>
    Resolve = 7,

    /// <summary>Puts a <see cref="StateMachine.BucketPolicy"/> in force. From feature level 2 on.</summary>
    SetPolicy = 8,

    /// <summary>Replaces the <see cref="StateMachine.StatelessMembers"/>. From feature level 2 on.</summary>
    SetStateless = 9,

    /// <summary>Performs steps in order, each on the result of the previous one: <see cref="TransactionCommand"/>. From feature level 3 on.</summary>
    OrderedTransaction = 10,

    /// <summary>Drops the older half of the history, except for recent changes. From feature level 4 on.</summary>
    TrimHistory = 11,

    /// <summary>Gives half of the keys to a new bucket. From feature level 4 on.</summary>
    Split = 12,

    /// <summary>Drops all but the last 256 KiB of the history, even recent changes. From feature level 6 on.</summary>
    DropHistory = 13,
}
