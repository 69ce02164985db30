using Microsoft.Extensions.Time.Testing;
using OrleansStore.Storage.Log;

namespace OrleansStore.Service.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class LateWakeupsTests : IWakeable
{
    private readonly FakeTimeProvider _time = new();
    private readonly Queue<Action> _ready = new();
    private readonly List<int> _batches = [];
    private readonly IWakeable _log;
    private int _appended;

    public LateWakeupsTests() => _log = new LateWakeups(() => _ready.Count > 0, item => _ready.Enqueue(item.Execute), _time).For(this);

    [Fact]
    public void SingleCaller_WakesTheLogAtOnce()
    {
        Append();
        Assert.Equal([1], _batches);
    }

    [Fact]
    public void ReadyWork_AndTheWorkThatItStarts_ShareOneBatch()
    {
        _ready.Enqueue(Append);
        _ready.Enqueue(() => _ready.Enqueue(Append));
        Append();
        RunAll();
        Append();
        Assert.Equal([3, 1], _batches);
    }

    [Theory]
    [InlineData(false, LateWakeups.MaxPasses)]
    [InlineData(true, 1)]
    public void EndlessWork_DelaysTheLogByAFewPasses(bool isSlow, int passes)
    {
        var left = 100;
        Flood();
        RunAll();
        Assert.Equal((1 + passes, 100), (_batches[0], _batches.Sum()));

        void Flood()
        {
            if (left-- > 0)
            {
                _time.Advance(isSlow ? LateWakeups.MaxDelay : TimeSpan.Zero);
                _ready.Enqueue(Flood);
                Append();
            }
        }
    }

    void IWakeable.Wake() => _batches.Add(Interlocked.Exchange(ref _appended, 0));

    private void Append()
    {
        _appended++;
        _log.Wake();
    }

    private void RunAll()
    {
        while (_ready.TryDequeue(out var work))
        {
            work();
        }
    }
}
