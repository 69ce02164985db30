using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Watches;

namespace OrleansStore.Service.Tests.Watches;

/// <summary>The records that are there when a watch begins, read page by page while they change.</summary>
[Trait("Category", "Unit")]
public sealed class ListingTests
{
    private static readonly StoreKey First = StoreKey.FromText("a");

    // Another silo takes the bucket over between two reads, and has not come as far.
    [Fact]
    public async Task Changes_AreToldOnce_WhenTheNextReplicaIsBehind()
    {
        var buckets = new LaggingBuckets();
        var told = new List<Revision>();
        var reader = new WatchReader(CreateWatch(), buckets, new WatchMemory(() => buckets.MaxEventBytes), includeValues: true);
        await foreach (var each in reader.ReadAsync(positions: null, isInitial: true, CancellationToken.None))
        {
            if (each.Kind == WatchEventKind.Listed)
            {
                break;
            }

            told.AddRange(each.Changes is { } changes ? [changes.Revision] : []);
        }

        Assert.Equal([new Revision(6), new Revision(7)], told);

        // The last request looks up the time of the listed revision for the token.
        Assert.Equal([6UL, 6UL, 6UL, 7UL], buckets.Asked.Select(from => from.Value));
    }

    [Fact]
    public async Task ManyLists_ReadOnlyAsManyPagesAtOnceAsTheirMemoryAllows()
    {
        var (disk, memory) = (new TaskCompletionSource(), new WatchMemory(static () => 20 << 20));
        var sources = Enumerable.Range(0, 100).Select(_ => new LaggingBuckets { Disk = disk.Task }).ToList();
        var lists = sources.ConvertAll(buckets => new WatchReader(CreateWatch(), buckets, memory, includeValues: true)
            .ReadAsync(positions: null, isInitial: true, CancellationToken.None).FirstAsync(static each => each.Kind == WatchEventKind.Listed).AsTask());

        Assert.Equal(10, sources.Sum(static each => each.Pages));
        disk.SetResult();
        await Task.WhenAll(lists);
    }

    private static Watch CreateWatch() =>
        new(new KeyRange(NamespaceId.Default), new StoreId(1), [new(new BucketFeed(new BucketId(0)))], static child => new(child));

    private sealed class LaggingBuckets : IWatchedBuckets
    {
        public int Pages { get; private set; }

        public Task Disk { get; init; } = Task.CompletedTask;

        public List<Revision> Asked { get; } = [];

        public StoreId StoreId => new(1);

        public MonotonicTime Now => MonotonicTime.Zero;

        public WallTime Wall => WallTime.Zero;

        public TimeProvider Time => TimeProvider.System;

        public int MaxWatches => 1;

        public long MaxEventBytes => 1 << 20;

        public bool IsDeleted(BucketId bucket) => false;

        public bool IsNear(BucketId bucket) => true;

        public void Run(Func<Task> work) => throw new NotSupportedException();

        public void Wake(BucketId bucket) => throw new NotSupportedException();

        public ValueTask<LogEnds> FindEndsAsync() => throw new NotSupportedException();

        // Two pages: the bucket is at revision 5 when the first is read, and at 7 when the second is.
        public async ValueTask<ScanPage?> ReadPageAsync(BucketId bucket, PageRequest request, CancellationToken cancellationToken)
        {
            Pages++;
            await Disk;
            return Pages == 1
                ? new ScanPage(ReadStatus.Found, [], "m"u8.ToArray(), new Revision(5), LogIndex.None)
                : new ScanPage(ReadStatus.Found, [], null, new Revision(7), LogIndex.None);
        }

        public ValueTask<HistoryAnswer> ReadAsync(BucketId bucket, HistoryRequest request, CancellationToken cancellationToken)
        {
            Asked.Add(request.From);
            return new(Asked.Count < 3
                ? new HistoryAnswer(HistoryAnswerStatus.Read, [], new Revision(3), new Revision(1), LogIndex.None)
                : new HistoryAnswer(HistoryAnswerStatus.Read, [.. new ulong[] { 4, 5, 6, 7 }.Where(number => number >= request.From.Value).Select(Change)],
                    new Revision(7), new Revision(1), LogIndex.None));
        }

        private static RevisionChanges Change(ulong revision) =>
            new(new Revision(revision), WallTime.Zero, [new RecordChange(RecordChangeKind.Delete, First, new Revision(revision), null)]);
    }
}
