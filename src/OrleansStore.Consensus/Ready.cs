using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Reads;

namespace OrleansStore.Consensus;

/// <summary>
/// The effects that a <see cref="RaftCore"/> asks its driver to perform. The driver owns the object and may reuse it once its writes are acknowledged.
/// </summary>
/// <remarks>
/// <para>With <see cref="RaftOptions.AsyncStorageWrites"/>, the driver performs these steps in any order or in parallel:</para>
/// <list type="bullet">
/// <item>Send <see cref="Messages"/>. They do not depend on any state that is not yet durable.</item>
/// <item>If <see cref="HasWrites"/> is true, write <see cref="Snapshot"/>, <see cref="HardState"/> and <see cref="Entries"/> after the writes of all earlier
/// Readys, and make them durable (for a snapshot, both file and directory). Only then send the <see cref="MessagesAfterAppend"/> addressed to other replicas,
/// and call <see cref="RaftCore.AcknowledgeAppend(MonotonicTime, Ready)"/>.</item>
/// <item>Apply <see cref="CommittedEntries"/> after those of all earlier Readys, and call <see cref="RaftCore.AcknowledgeApply"/>. Pass any configuration
/// changes to <see cref="RaftCore.ApplyConfigChange"/> first.</item>
/// </list>
/// <para>With synchronous storage, the order is strict: write and make durable, send <see cref="Messages"/>, apply, and call <see cref="RaftCore.Advance"/>. In
/// this mode, <see cref="MessagesAfterAppend"/> holds only the messages that the replica addresses to itself, which <see cref="RaftCore.Advance"/>
/// delivers.</para>
/// </remarks>
public sealed class Ready
{
    internal List<RaftMessage> MessageList { get; private set; } = [];

    internal List<RaftMessage> MessageAfterAppendList { get; private set; } = [];

    internal List<ReadState> ReadStateList { get; private set; } = [];

    /// <summary>Role and leader, if they changed; otherwise null.</summary>
    public SoftState? SoftState { get; internal set; }

    /// <summary>Term, vote and commit index, if they changed; otherwise null.</summary>
    public HardState? HardState { get; internal set; }

    /// <summary>The entries to write. They replace any existing entries at and after the first new index.</summary>
    public ReadOnlyMemory<Entry> Entries { get; internal set; }

    /// <summary>A snapshot that replaces the log and the state machine; null if there is none. It is written together with <see cref="HardState"/>.</summary>
    public RaftSnapshot? Snapshot { get; internal set; }

    /// <summary>Entries that are committed and go to the state machine.</summary>
    public ReadOnlyMemory<Entry> CommittedEntries { get; internal set; }

    /// <summary>Messages to other replicas.</summary>
    public IReadOnlyList<RaftMessage> Messages => MessageList;

    /// <summary>Messages that may be sent only after this Ready's writes are durable. Some are addressed to this replica itself.</summary>
    public IReadOnlyList<RaftMessage> MessagesAfterAppend => MessageAfterAppendList;

    /// <summary>Read requests that may be answered.</summary>
    public IReadOnlyList<ReadState> ReadStates => ReadStateList;

    /// <summary>
    /// Whether the write includes entries, a term or a vote, so that losing it would violate Raft's guarantees. Even if this is false, a snapshot and its
    /// commit index must be durable before <see cref="MessagesAfterAppend"/> are sent.
    /// </summary>
    public bool MustSync { get; internal set; }

    /// <summary>Whether there is data to write, or messages are waiting for the writes of earlier Readys.</summary>
    public bool HasWrites => HardState is not null || Snapshot is not null || !Entries.IsEmpty || MessageAfterAppendList.Count > 0;

    /// <summary>The acknowledgement to pass to the core once the writes are durable.</summary>
    public AppendAcknowledgement Acknowledgement { get; internal set; }

    /// <summary>Releases all contents after they have been processed. Otherwise, a Ready waiting for reuse would keep a whole log in memory.</summary>
    public void Clear()
    {
        (SoftState, HardState, Snapshot, MustSync, Acknowledgement) = (null, null, null, false, default);
        (Entries, CommittedEntries) = (default, default);
        MessageList.Clear();
        MessageAfterAppendList.Clear();
        ReadStateList.Clear();
    }

    internal void TakeMessages(ref List<RaftMessage> messages, ref List<RaftMessage> afterAppend, ref List<ReadState> readStates)
    {
        // Lists are swapped, not copied: in steady state no list is created.
        (MessageList, messages) = (messages, MessageList);
        (MessageAfterAppendList, afterAppend) = (afterAppend, MessageAfterAppendList);
        (ReadStateList, readStates) = (readStates, ReadStateList);
        messages.Clear();
        afterAppend.Clear();
        readStates.Clear();
    }
}
