using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.StateMachine.Deduplication;
using OrleansStore.Buckets.StateMachine.Indexes;
using OrleansStore.Buckets.StateMachine.Prepared;
using OrleansStore.Buckets.StateMachine.Requests;
using OrleansStore.Buckets.StateMachine.Transactions;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>Creates and connects the classes behind a <see cref="BucketState"/>.</summary>
internal sealed class StateParts
{
    /// <summary>Creates the parts of a state without records, sessions, idempotency keys or votes.</summary>
    public StateParts(BucketSettings settings, ChangeJournal journal)
        : this(settings, journal, new RecordTable(), new SessionTable(settings.Limits), new KeyTable(settings.Limits), new PartTable(settings.Limits))
    {
    }

    private StateParts(
        BucketSettings settings, ChangeJournal journal, RecordTable records, SessionTable sessions, KeyTable keys, PartTable parts, ITableSet? tables = null)
    {
        (Settings, Journal, Records, Sessions, Keys, Parts) = (settings, journal, records, sessions, keys, parts);
        journal.Records = records;
        Tables = new StateTables(records, keys, journal, tables);
        Outbox = new OutboxReader(records);
        Leases = new LeaseReader(records, () => settings.Policy.CountFactor);
        Effects = new StepEffects(settings, records);
        var indexes = new IndexTable(records);
        var claims = new ClaimTable(indexes);
        var indexWriter = new IndexWriter(indexes, claims, () => settings.BoundsWork, () => journal.IsOverrun);
        Writer = new RecordWriter(settings, journal, records, Outbox, Effects, indexWriter);
        Deduplicator = new Deduplicator(settings, journal, records, sessions, keys);
        Locks = new PreparedLocks(records, parts);
        Seal = new KeyspaceSeal(records, parts);
        Preconditions = new Preconditions(settings, journal, records, Leases, indexes, claims);
        Documents = new DocumentRules(settings, journal, indexes, claims, indexWriter, parts);
        var transactions = Transactions = new TransactionRunner(
            settings, journal, records, Leases, Preconditions, Effects, new PlanApplier(settings, journal, records, Writer), Documents);
        Queries = new QueryRunner(journal, records, transactions);
        Loader = new BackupLoader(settings, journal, records, Writer, keys, parts);
        Decider = new RequestDecider(journal, Deduplicator, parts, Locks, transactions, Loader, Effects);
        Voter = new PartVoter(settings, journal, Deduplicator, parts, Locks, Seal, Preconditions, transactions, Loader, Effects);
    }

    public BucketSettings Settings { get; }

    public ChangeJournal Journal { get; }

    public RecordTable Records { get; }

    public SessionTable Sessions { get; }

    public KeyTable Keys { get; }

    public PartTable Parts { get; }

    public StateTables Tables { get; }

    public OutboxReader Outbox { get; }

    public LeaseReader Leases { get; }

    public StepEffects Effects { get; }

    public RecordWriter Writer { get; }

    public Deduplicator Deduplicator { get; }

    public PreparedLocks Locks { get; }

    public KeyspaceSeal Seal { get; }

    public Preconditions Preconditions { get; }

    public DocumentRules Documents { get; }

    public TransactionRunner Transactions { get; }

    public QueryRunner Queries { get; }

    public BackupLoader Loader { get; }

    public RequestDecider Decider { get; }

    public PartVoter Voter { get; }

    /// <summary>Returns an independent copy without the history.</summary>
    public StateParts Fork()
    {
        var settings = Settings.Fork();
        return new StateParts(settings, Journal.Fork(settings), Records.Fork(), Sessions.Fork(SlotSet.All), Keys.Fork(), Parts.Fork(), Tables.Current);
    }

    /// <summary>Returns a copy without sessions and votes, in constant time. No command may be applied to a copy with the history.</summary>
    public StateParts ForkRecords(bool withHistory)
    {
        var settings = Settings.Fork();
        var journal = withHistory ? Journal.Freeze(settings) : Journal.Fork(settings);
        return new StateParts(
            settings, journal, Records.Fork(), new SessionTable(settings.Limits), Keys.Fork(), new PartTable(settings.Limits), Tables.Current);
    }

    /// <summary>Returns a copy without records, history and the sessions of other slots. It must get tables if this state has any.</summary>
    public StateParts CopyWithoutRecords(bool withVotes, SlotSet slots)
    {
        var settings = Settings.Copy();
        return new StateParts(
            settings, Journal.Fork(settings), new RecordTable(), Sessions.Fork(slots), Keys.Fork(), withVotes ? Parts.Fork() : new PartTable(settings.Limits));
    }
}
