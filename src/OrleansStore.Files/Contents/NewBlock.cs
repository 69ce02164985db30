using System.Collections.Immutable;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Requests;

namespace OrleansStore.Files.Contents;

/// <summary>A filled block on its way into a block record. It keeps its bytes until then, so it can be sent again if its copies miss their deadline.</summary>
/// <remarks>Disposing of it drops the copies that provably were never named. The sweep finds all others.</remarks>
internal sealed class NewBlock(FileScope scope, IBlockDraft draft) : IDisposable
{
    private const int MaxAttempts = 4;

    // A block waits for half of this. That is less than other uploads wait for its memory.
    private static readonly TimeSpan AdmissionTimeout = TimeSpan.FromSeconds(12);

    private StoredBlock? _stored;
    private BlockHome _home;
    private WallTime _deadline;
    private int _attempts;

    public int Length => draft.Length;

    /// <summary>The content under which the copies are stored.</summary>
    public ContentId Content => _home.Content;

    /// <summary>The number of synced copies.</summary>
    public int Durability => _stored!.Record.Copies.Length;

    /// <summary>Whether a write that names the copies has taken effect or still may.</summary>
    public bool MayBeNamed { get; set; }

    /// <summary>Stores copies for a content. Earlier copies are dropped.</summary>
    public async ValueTask StoreAsync(ContentId content, CancellationToken cancellationToken)
    {
        DropUnnamed();
        var ticket = await scope.Router.AdmitAsync((WorkKind.Block, Length), scope.Records.Context with { Timeout = AdmissionTimeout }, cancellationToken);
        try
        {
            (_home, _deadline) = (new BlockHome(scope.Records.Keyspace, content), scope.Router.Wall + scope.BucketLead + scope.Options.CopyDeadline);
            _stored = await draft.StoreAsync(content, _deadline, cancellationToken);
        }
        finally
        {
            scope.Router.Environment.Admission.Exit(ticket, wasServed: _stored is not null);
        }
    }

    /// <summary>Stores new copies after a write was refused because of the deadline. It counts from the bucket's time, which may be ahead of ours.</summary>
    public async ValueTask StoreAgainAsync(StoreKey key, CancellationToken cancellationToken)
    {
        if (++_attempts == MaxAttempts)
        {
            throw new StoreException(ErrorCode.Unavailable, "A block could not be stored within its deadline. Nothing changed.", isTransient: true);
        }

        var time = await scope.Router.Service.ExecuteAsync(new BucketTimeRequest(key), scope.Records.Context, cancellationToken);
        scope.BucketLead = time > scope.Router.Wall ? time - scope.Router.Wall : TimeSpan.Zero;
        await StoreAsync(Content, cancellationToken);
    }

    /// <summary>Returns the step that names the copies, and the guard without which it must not be sent.</summary>
    public (Operation Put, Guard Deadline) Name(StoreKey key) => (Operation.Put(key, _stored!.Record.Encode()), Guard.Before(key, _deadline));

    /// <summary>Notes that the record exists, and adds the copies that arrive later to it.</summary>
    public void OnNamed(StoreKey key)
    {
        if (_stored!.LateCopies is { } late)
        {
            scope.Start("add a late copy to its block", async (records, token) => await AddAsync(records, key, await late, token));
        }
    }

    public void Dispose()
    {
        DropUnnamed();
        draft.Dispose();
    }

    private async ValueTask AddAsync(FileRecords records, StoreKey key, ImmutableArray<BlockCopy> late, CancellationToken cancellationToken)
    {
        while (!late.IsEmpty && await records.GetAsync(key, cancellationToken) is { } record)
        {
            var block = BlockRecord.Decode(record.Value);
            if (block.Id != _stored!.Record.Id || late.Any(copy => block.Copies.Any(named => named.Disk == copy.Disk)))
            {
                // The keeper was faster, or the block was replaced by an encrypted one.
                break;
            }

            var put = Operation.Put(key, (block with { Copies = block.Copies.AddRange(late) }).Encode());
            var change = Transaction.Of(put, Guard.Before(key, _deadline), Guard.RevisionIn(key, record.ModifyRevision));
            switch ((await records.WriteAsync(change, cancellationToken)).FailedGuard)
            {
                case null:
                    return;
                case 0:
                    await DropAsync(_home, late, cancellationToken);
                    return;
            }
        }

        await DropAsync(_home, late, cancellationToken);
    }

    private void DropUnnamed()
    {
        if (_stored is { } stored && !MayBeNamed)
        {
            var home = _home;
            _stored = null;
            scope.Start("drop the copies of a block that was not used", async (_, token) =>
                await DropAsync(home, stored.LateCopies is null ? stored.Record.Copies : stored.Record.Copies.AddRange(await stored.LateCopies), token));
        }
    }

    private async ValueTask DropAsync(BlockHome home, ImmutableArray<BlockCopy> copies, CancellationToken cancellationToken) =>
        await Task.WhenAll(copies.Select(copy => scope.Runtime.Disks.DropAsync(home, copy.Disk, [copy.Id], cancellationToken).AsTask()));
}
