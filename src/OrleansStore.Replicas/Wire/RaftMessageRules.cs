using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Service.Wire;

/// <summary>
/// The rules that every Raft message satisfies. The encoder checks them to catch a local bug at its source. The decoder checks them so that invalid messages
/// never reach the Raft core.
/// </summary>
internal static class RaftMessageRules
{
    /// <summary>Finds a broken rule.</summary>
    /// <returns>A fixed sentence, or null.</returns>
    public static string? FindViolation(in RaftMessage message)
    {
        if (message.Type is < RaftMessageType.PreVote or > RaftMessageType.ReadLeaseGrant)
        {
            return "The type is unknown.";
        }

        if (message.From == ReplicaId.None || message.To == ReplicaId.None)
        {
            return "The sender or the recipient is missing.";
        }

        if (message.Term == Term.None && !MayHaveNoTerm(message.Type))
        {
            return "The term is missing.";
        }

        if (message.Reject && !message.IsResponse)
        {
            return "Only a response may have the reject flag.";
        }

        if (message.IsTransfer && message.Type is not (RaftMessageType.PreVote or RaftMessageType.Vote))
        {
            return "Only a vote request may have the transfer flag.";
        }

        return FindLogViolation(message) ?? FindSnapshotViolation(message) ?? FindEntriesViolation(message);
    }

    // A replica that was never in a term refuses a pre-vote at term 0, its own.
    private static bool MayHaveNoTerm(RaftMessageType type) => type is RaftMessageType.Propose or RaftMessageType.ReadIndex
        or RaftMessageType.TransferLeadership or RaftMessageType.PreVoteResponse;

    private static string? FindLogViolation(in RaftMessage message)
    {
        if (message.Type is not (RaftMessageType.PreVote or RaftMessageType.Vote or RaftMessageType.Append or RaftMessageType.Hibernate))
        {
            return null;
        }

        if ((message.Index == LogIndex.None) != (message.LogTerm == Term.None))
        {
            return "Only one of the log index and the log term is 0.";
        }

        return message.LogTerm > message.Term ? "The log is from a later term than the message." : null;
    }

    private static string? FindSnapshotViolation(in RaftMessage message)
    {
        if ((message.Snapshot is not null) != (message.Type == RaftMessageType.InstallSnapshot))
        {
            return "Install-snapshot messages, and no others, have a snapshot.";
        }

        return message.Snapshot is { } snapshot && snapshot.Metadata.Term > message.Term ? "The snapshot is from a later term than the message." : null;
    }

    private static string? FindEntriesViolation(in RaftMessage message) => message.Type switch
    {
        RaftMessageType.Append => FindAppendViolation(message),
        RaftMessageType.Propose => FindProposalViolation(message.Entries.Span),
        _ => message.Entries.IsEmpty ? null : "Only appends and forwarded proposals have entries.",
    };

    private static string? FindAppendViolation(in RaftMessage message)
    {
        var last = new EntryId(message.LogTerm, message.Index);
        foreach (ref readonly var entry in message.Entries.Span)
        {
            if (last.Index.Value == ulong.MaxValue || entry.Index.Value != last.Index.Value + 1)
            {
                return "The entries are not consecutive.";
            }

            if (entry.Term == Term.None || entry.Term < last.Term || entry.Term > message.Term)
            {
                return "The term of an entry is 0, below that of the previous entry, or above that of the message.";
            }

            if (!IsKnown(entry.Type))
            {
                return "An entry's type is unknown.";
            }

            last = entry.Id;
        }

        return null;
    }

    private static string? FindProposalViolation(ReadOnlySpan<Entry> entries)
    {
        if (entries.IsEmpty)
        {
            return "A forwarded proposal has no entries.";
        }

        foreach (ref readonly var entry in entries)
        {
            if (entry.Id != default)
            {
                return "A forwarded proposal already has a term or an index.";
            }

            if (!IsKnown(entry.Type))
            {
                return "An entry's type is unknown.";
            }
        }

        return null;
    }

    private static bool IsKnown(EntryType type) => type is EntryType.Normal or EntryType.ConfigChange;
}
