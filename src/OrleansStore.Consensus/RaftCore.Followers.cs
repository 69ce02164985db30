using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus;

/// <summary>Handles messages from the leader (Raft sections 5.3 and 7).</summary>
public sealed partial class RaftCore
{
    // The latest send time, on the leader's clock, of any message accepted from the leader of this term; null if there was none.
    private MonotonicTime? _lastLeaderSend;

    private void HandleFromLeader(in RaftMessage message)
    {
        if (message.Type == RaftMessageType.Hibernate)
        {
            HandleHibernate(message);
            return;
        }

        if (_role == RaftRole.Leader)
        {
            Invariant.Check(
                message.From == Id || message.Term != _term || message.Term == Term.None,
                $"two leaders in term {_term}: {Id} and {message.From} (Raft section 5.2)");
            return;
        }

        if (_role == RaftRole.Follower)
        {
            _electionElapsedTicks = 0;
            _leader = message.From;
        }
        else
        {
            // Raft section 5.2: a candidate that hears from the leader of its term gives up.
            BecomeFollower(_term, message.From);
        }

        _promise.Extend(_now);
        _insistsForTicks = 0;
        _lastLeaderSend = _lastLeaderSend is { } last && last > message.SentAt ? last : message.SentAt;
        switch (message.Type)
        {
            case RaftMessageType.Append:
                HandleAppend(message);
                break;
            case RaftMessageType.Heartbeat:
                if (message.Commit > _log.LastIndex)
                {
                    // A leader never sends a commit index beyond the entries acknowledged to it in this term, so this replica has lost entries. CommitTo stops
                    // the replica below. Record the cause for the driver.
                    ForgetfulMember = Id;
                }

                _log.CommitTo(message.Commit);
                Send(new RaftMessage { Type = RaftMessageType.HeartbeatResponse, To = message.From, Context = message.Context, SentAt = message.SentAt });
                break;
            default:
                HandleSnapshot(message);
                break;
        }
    }

    private void HandleAppend(in RaftMessage append)
    {
        var response = new RaftMessage { Type = RaftMessageType.AppendResponse, To = append.From, Context = AwaitsCommits ? 1UL : 0, SentAt = append.SentAt };
        if (append.Index < _log.Commit)
        {
            // The append is stale. Report that this log is complete up to the commit index, so that the leader continues from there.
            Send(response with { Index = _log.Commit });
        }
        else if (_log.TryAppend(new EntryId(append.LogTerm, append.Index), append.Commit, append.Entries.Span, out var lastNew))
        {
            Send(response with { Index = lastNew });
        }
        else
        {
            // Report the last index at which the logs may match, so that the leader skips whole terms (the optimization at the end of Raft section 5.3).
            var from = append.Index < _log.LastIndex ? append.Index : _log.LastIndex;
            var (hint, hintTerm) = _log.FindConflictByTerm(from, append.LogTerm);
            Send(response with { Index = append.Index, Reject = true, RejectHint = hint, LogTerm = hintTerm ?? Term.None });
        }
    }

    private void HandleSnapshot(in RaftMessage message)
    {
        var snapshot = message.Snapshot;
        Invariant.Check(snapshot is not null, "a snapshot message without a snapshot");
        var isRestored = TryRestore(snapshot);
        Send(new RaftMessage
        {
            Type = RaftMessageType.AppendResponse,
            To = message.From,
            Index = isRestored ? _log.LastIndex : _log.Commit,
            SentAt = message.SentAt,
        });
    }

    /// <returns>Whether the snapshot replaced the log; false if this replica already has everything that the snapshot covers.</returns>
    private bool TryRestore(RaftSnapshot snapshot)
    {
        var metadata = snapshot.Metadata;

        // It does not matter whether the snapshot's configuration includes this replica (Raft thesis, section 4.1: a server accepts entries from a leader
        // regardless of its own configuration). A new member may receive a snapshot taken before it was added. The entry that adds it follows.
        if (metadata.Index <= _log.Commit)
        {
            return false;
        }

        if (_log.Contains(metadata.LastEntry))
        {
            // Raft section 7: the log already holds the entries that the snapshot covers, so keep the log. The snapshot proves that they are committed.
            _log.CommitTo(metadata.Index);
            return false;
        }

        _log.Restore(snapshot);
        _tracker.SwitchTo(GroupConfig.Empty, _log.LastIndex);
        _tracker.SwitchTo(metadata.Config, _log.LastIndex);
        return true;
    }

}
