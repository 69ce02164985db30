using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class TurnSchedulerTests
{
    private readonly QueuedTasks _tasks = new();
    private readonly List<string> _events = [];
    private readonly TurnScheduler _scheduler;

    public TurnSchedulerTests() => _scheduler = new TurnScheduler(_tasks);

    [Fact]
    public void Round_WakesEachConsumerOnce_AfterAllItsTurns()
    {
        var (log, link) = (new Consumer("log", _events), new Consumer("link", _events));
        foreach (var name in new[] { "a", "b", "c" })
        {
            _scheduler.Add(new Turn(() =>
            {
                _events.Add(name);
                WakeupScope.Wake(log);
                WakeupScope.Wake(link);
            }));
            _scheduler.Wake();
        }

        Assert.Equal(1, _tasks.RunAll());
        Assert.Equal(["a", "b", "c", "log", "link"], _events);
    }

    [Fact]
    public void Turn_ThatIsAddedDuringARound_RunsInTheNext()
    {
        _scheduler.Add(new Turn(() => _scheduler.Add(new Turn(() => _events.Add("second")))));
        _scheduler.Wake();

        Assert.Equal(2, _tasks.RunAll());
        Assert.Equal(["second"], _events);
    }

    [Fact]
    public void Rounds_AreBounded_AndLoseNoTurn()
    {
        var count = 0;
        for (var i = 0; i < 1000; i++)
        {
            _scheduler.Add(new Turn(() => count++));
        }

        _scheduler.Wake();

        Assert.InRange(_tasks.RunAll(), 1000 / TurnScheduler.MaxTurnsPerRound, 100);
        Assert.Equal(1000, count);
    }

    [Fact]
    public async Task LongTurn_DelaysNoOtherBucket()
    {
        var scheduler = new TurnScheduler(TaskScheduler.Default);
        var (started, other) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        var release = new TaskCompletionSource();
        scheduler.Add(new Turn(() =>
        {
            started.SetResult();
            release.Task.Wait();
        }));
        scheduler.Wake();
        await started.Task;

        scheduler.Add(new Turn(other.SetResult));
        scheduler.Wake();

        var failure = await Record.ExceptionAsync(() => other.Task.WaitAsync(TimeSpan.FromMinutes(1)));
        release.SetResult();
        Assert.Null(failure);
    }

    [Fact]
    public void Wakeup_WaitsOnlyForTheOutermostScope()
    {
        var log = new Consumer("log", _events);
        using (WakeupScope.Begin())
        {
            using (WakeupScope.Begin())
            {
                WakeupScope.Wake(log);
            }

            Assert.Empty(_events);
        }

        WakeupScope.Wake(log);
        Assert.Equal(["log", "log"], _events);
    }

    private sealed class Turn(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }

    private sealed class Consumer(string name, List<string> events) : IWakeable
    {
        public void Wake() => events.Add(name);
    }

    private sealed class QueuedTasks : TaskScheduler
    {
        private readonly Queue<Task> _queue = new();

        /// <summary>Runs tasks until none is left, and returns their number.</summary>
        public int RunAll()
        {
            var count = 0;
            for (; _queue.TryDequeue(out var task); count++)
            {
                TryExecuteTask(task);
            }

            return count;
        }

        protected override IEnumerable<Task> GetScheduledTasks() => _queue;

        protected override void QueueTask(Task task) => _queue.Enqueue(task);

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;
    }
}
