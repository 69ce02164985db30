namespace OrleansStore.Consensus;

/// <summary>The immediate outcome of a proposal.</summary>
public enum ProposeStatus
{
    /// <summary>The proposal is in the leader's log. It will be applied unless another leader overwrites it.</summary>
    Appended = 1,

    /// <summary>The proposal was sent to the leader. This replica does not know its outcome.</summary>
    Forwarded = 2,

    /// <summary>The proposal was dropped because no leader is known or forwarding is disabled.</summary>
    NotLeader = 3,

    /// <summary>The proposal was dropped because a leadership transfer is in progress.</summary>
    TransferInProgress = 4,

    /// <summary>The proposal was dropped because too many bytes of proposals are waiting to be applied.</summary>
    Throttled = 5,

    /// <summary>The proposal was dropped because this leader is no longer a member of the group.</summary>
    NotMember = 6,

    /// <summary>The configuration change is invalid or another one is pending. An empty entry was appended instead.</summary>
    ConfigChangeRefused = 7,
}
