namespace OrleansStore.Client.Tests;

/// <summary>Callbacks run on the scheduler of the caller, in every round.</summary>
[Trait("Category", "Integration")]
public sealed class CallbackSchedulerTests(StoreFixture real) : IDisposable, IClassFixture<StoreFixture>
{
    private const int Rounds = 3;

    private readonly HttpStore _store = real.Connect();
    private readonly string _key = TestKeys.Unique() + "scheduled";
    private readonly TaskScheduler _scheduler = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
    private readonly List<TaskScheduler> _seen = [];

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Transact_RunsEveryRoundOnTheCallersScheduler()
    {
        await RunOnSchedulerAsync(async () => await Conflicting().TransactAsync(async tx =>
        {
            _seen.Add(TaskScheduler.Current);
            await tx.UpdateAsync(_key, "1");
        }));

        Assert.Equal(Enumerable.Repeat(_scheduler, Rounds), _seen);
    }

    [Fact]
    public async Task Update_RunsEveryRoundOnTheCallersScheduler()
    {
        await RunOnSchedulerAsync(async () => await ((IStore)Conflicting()).Namespace("scheduled").AsJson<int>().UpdateAsync(_key, _ =>
        {
            _seen.Add(TaskScheduler.Current);
            return 1;
        }));

        Assert.Equal(Enumerable.Repeat(_scheduler, Rounds), _seen);
    }

    private Task RunOnSchedulerAsync(Func<Task> call) => Task.Factory.StartNew(call, CancellationToken.None, TaskCreationOptions.None, _scheduler).Unwrap();

    // Every commit but the last one finds that another caller was faster.
    private FaultyStore Conflicting() => new(_store)
    {
        OnCommit = async (_, _) =>
        {
            await Task.Yield();
            return _seen.Count < Rounds ? new WriteOutcome.PreconditionFailed(RequestId.ForKey("conflict"), 0) : null;
        },
    };
}
