using Microsoft.Extensions.Logging;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Work;

namespace OrleansStore.Embedded.Tests.Work;

[Trait("Category", "Unit")]
public sealed class WorkerTests : IDisposable, ILogger
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly VirtualWorld _world = new();
    private readonly VirtualProcess _process;
    private readonly WorkGroup _work;
    private readonly List<LogLevel> _logged = [];
    private readonly List<double> _steps = [];

    public WorkerTests()
    {
        _process = _world.CreateProcess("dc1");
        _work = new WorkGroup(new Supervisor(_process.Time, this), _process.Time, _process.Scheduler);
    }

    private WorkerStatus Status => Assert.Single(_work.Supervisor.List());

    public void Dispose() => _world.Dispose();

    [Fact]
    public void Failures_DoubleThePause_UntilAStepSucceeds()
    {
        _work.Start("test", new Pacing(Second, Second, 4 * Second), _ => CountStep() == 5 ? Task.FromResult(10 * Second) : throw new IOException("busy"));

        _world.RunFor(23.5 * Second);

        Assert.Equal([1, 2, 4, 8, 12, 22, 23], _steps);
        Assert.Equal((6, 2, "busy", 11 * Second), (Status.Failures, Status.ConsecutiveFailures, Status.LastError, Status.LastFailure - Status.LastSuccess));
    }

    [Fact]
    public void ExpectedFailures_CauseOneWarning_WhenTheyLast()
    {
        _work.Repeat("test", Second, _ => CountStep() < 100 ? throw new IOException("busy") : Task.CompletedTask);

        _world.RunFor(WorkRecord.QuietTime);
        Assert.Empty(_logged);
        Assert.Empty(_work.Supervisor.ListDefective());
        _world.RunFor(100 * Second);

        Assert.Equal([LogLevel.Warning, LogLevel.Information], _logged);
    }

    [Fact]
    public void UnexpectedFailures_CauseOneError_AndAreShownAsOneShortLine()
    {
        _work.Repeat("test", Second, () => throw new FormatException("a\n\u001bb" + new string('x', 10_000)));

        _world.RunFor(5 * Second);

        Assert.Equal([LogLevel.Error], _logged);
        Assert.Equal(["test"], _work.Supervisor.ListDefective());
        Assert.Equal("FormatException: a  b".PadRight(WorkRecord.MaxErrorLength, 'x'), Status.LastError);
    }

    [Fact]
    public void WakesDuringAStep_CauseOneFurtherStep()
    {
        var worker = _work.Start("test", new Pacing(TimeSpan.Zero, Second), async stopping =>
        {
            CountStep();
            await Task.Delay(2 * Second, _process.Time, stopping);
            return Worker.UntilWoken;
        });
        _world.RunFor(Second);

        worker.Wake();
        worker.Wake();
        _world.RunFor(100 * Second);

        Assert.Equal([0, 2], _steps);
    }

    [Fact]
    public void OnDemandWorker_RestsAfterAStep_AndDoesNotStartByItself()
    {
        var worker = _work.Start("test", Pacing.OnDemand(Second), _ => Task.FromResult(CountStep() * 2 * Second));
        _world.RunFor(Second);

        worker.Wake();
        _world.RunFor(Second);
        Assert.False(worker.IsRested);
        _world.RunFor(10 * Second);

        Assert.True(worker.IsRested);
        Assert.Equal([1], _steps);
    }

    [Fact]
    public void Stop_WaitsForTheRunningStep_AndStartsNoOther()
    {
        var worker = _work.Repeat("test", Second, async stopping =>
        {
            CountStep();
            await Task.Delay(5 * Second, _process.Time, CancellationToken.None);
            stopping.ThrowIfCancellationRequested();
        });
        _world.RunFor(2 * Second);

        var stop = _process.Start(_work.StopAsync);
        worker.Wake();
        _world.RunFor(Second);
        Assert.Equal((false, 1), (stop.IsCompleted, Status.Running));
        _world.RunFor(100 * Second);

        Assert.Equal((true, 1, 0), (stop.IsCompletedSuccessfully, _steps.Count, Status.Failures));
        Assert.True(_work.CallBlockingAsync(() => Task.FromResult(1)).IsCanceled);
    }

    [Fact]
    public void FailedTask_IsReported_ButDoesNotCountAsFailing()
    {
        _work.Run("test", () => throw new FormatException("bad"));

        _world.RunFor(Second);

        Assert.Equal([LogLevel.Error], _logged);
        Assert.Equal((1, 0, "FormatException: bad"), (Status.Failures, Status.ConsecutiveFailures, Status.LastError));
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel > LogLevel.Debug;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _logged.Add(logLevel);

    private int CountStep()
    {
        _steps.Add(new TimeSpan(_world.NowTicks).TotalSeconds);
        return _steps.Count;
    }
}
