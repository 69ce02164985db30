namespace OrleansStore.Consensus;

/// <summary>The result of processing a message.</summary>
public enum StepStatus
{
    /// <summary>The message was processed. This includes stale messages, which have no effect.</summary>
    Accepted = 1,

    /// <summary>The message was dropped because it is a response from a replica that is not a member.</summary>
    UnknownPeer = 2,

    /// <summary>The message carried proposals that were dropped.</summary>
    ProposalDropped = 3,
}
