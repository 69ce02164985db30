using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Reads;

namespace OrleansStore.Consensus.State;

/// <summary>Collects messages and read results until the driver takes them, and decides which messages must wait for the disk.</summary>
internal sealed class Outbox(ReplicaState self)
{
    private List<RaftMessage> _messages = [];
    private List<RaftMessage> _messagesAfterAppend = [];
    private List<ReadState> _readStates = [];

    // The latest term that is known to be locally durable. The replica starts in the term that it loaded from storage.
    private Term _durableTerm = self.Term;

    public bool IsEmpty => _messages.Count == 0 && _messagesAfterAppend.Count == 0 && _readStates.Count == 0;

    public bool IsTermDurable => _durableTerm == self.Term;

    /// <summary>The member most recently found to have lost entries that it had acknowledged; <see cref="ReplicaId.None"/> if there is none.</summary>
    public ReplicaId ForgetfulMember { get; set; }

    /// <summary>Sends a message. The sender and the term default to those of this replica.</summary>
    public void Send(RaftMessage message)
    {
        message = message with { From = message.From == ReplicaId.None ? self.Id : message.From };
        if (message.Term == Term.None && message.Type is not (RaftMessageType.Propose or RaftMessageType.ReadIndex))
        {
            message = message with { Term = self.Term };
        }

        (MustWaitForDisk(message) ? _messagesAfterAppend : _messages).Add(message);
    }

    public void CompleteRead(ulong requestId, LogIndex index) => _readStates.Add(new ReadState(requestId, index));

    public void MarkTermDurable(Term term) => _durableTerm = term > _durableTerm ? term : _durableTerm;

    public void MoveTo(Ready ready) => ready.TakeMessages(ref _messages, ref _messagesAfterAppend, ref _readStates);

    // Invariant "durable before acknowledged": the state that a message vouches for must be durable before the message is sent. This applies to all votes and
    // acknowledgements. A heartbeat response confirms a term, so it waits only while that term is not durable.
    private bool MustWaitForDisk(in RaftMessage message) => message.Type switch
    {
        RaftMessageType.VoteResponse or RaftMessageType.PreVoteResponse => true,
        RaftMessageType.AppendResponse => true,
        RaftMessageType.HibernateResponse => true,
        RaftMessageType.HeartbeatResponse => !IsTermDurable,
        _ => false,
    };
}
