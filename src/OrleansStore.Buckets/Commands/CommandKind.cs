namespace OrleansStore.Buckets.Commands;

/// <summary>What a command of a bucket does. The values stand in logs and on the wire: append only, 0 is never valid.</summary>
public enum CommandKind : byte
{
    /// <summary>Changes records: <see cref="TransactionCommand"/>.</summary>
    Transaction = 1,

    /// <summary>Settles what became of a request: <see cref="SettleOutcomeCommand"/>.</summary>
    SettleOutcome = 2,

    /// <summary>Lets time pass: <see cref="AdvanceTimeCommand"/>.</summary>
    AdvanceTime = 3,

    /// <summary>Allows newer formats: <see cref="RaiseFeatureLevelCommand"/>.</summary>
    RaiseFeatureLevel = 4,

    /// <summary>Changes records, with what the first releases do not know (<see cref="OrleansStore.Transaction.IsExtended"/>): <see cref="TransactionCommand"/>. From feature level 2 on.</summary>
    ExtendedTransaction = 5,

    /// <summary>Votes on a part of a transaction over several buckets: <see cref="PrepareCommand"/>. From feature level 2 on.</summary>
    Prepare = 6,

    /// <summary>Concludes such a part: <see cref="ResolveCommand"/>. From feature level 2 on.</summary>
    Resolve = 7,

    /// <summary>Puts a <see cref="StateMachine.BucketPolicy"/> in force. From feature level 2 on.</summary>
    SetPolicy = 8,

    /// <summary>Replaces the <see cref="StateMachine.StatelessMembers"/>. From feature level 2 on.</summary>
    SetStateless = 9,
}
