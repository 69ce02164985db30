using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;

namespace OrleansStore.Grains.Files;

/// <summary>The base class of the grains that hold one transfer. An activation ends soon after its last call, because it holds buffers of the store.</summary>
internal abstract class TransferGrain(IStoreRouter router, ClusterClientGate gate, TimeProvider time) : SingleCallerGrain(gate, "transfer")
{
    /// <summary>How long a caller may stay away. A download over HTTP has the same limit.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(60);

    private ITimer? _idle;

    protected TimeProvider Time => time;

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _idle?.Dispose();
        return ReleaseAsync();
    }

    /// <summary>Frees what the transfer holds. No call is running.</summary>
    protected abstract Task ReleaseAsync();

    protected IStoreRouter RouterFor(SecretToken? token, string keyspace) => (token ?? SecretToken.None).BindTo(router.InKeyspace(keyspace));

    /// <summary>Restarts the idle timeout. Deactivation waits for a call that is running.</summary>
    protected void KeepAlive()
    {
        _idle ??= time.CreateTimer(
            static context => ((IGrainContext)context!).Deactivate(new(DeactivationReasonCode.ActivationIdle, "The caller of the transfer stayed away.")),
            GrainContext, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _idle.Change(IdleTimeout, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Answers a call that reached a new activation, because the one with the transfer has ended.</summary>
    protected RouterAnswer<T> Lost<T>(ErrorCode code)
        where T : class
    {
        DeactivateOnIdle();
        return new() { TransientError = code, Detail = "The transfer has ended, because its caller was silent for too long or its silo stopped." };
    }

    protected static RouterAnswer<T> Misused<T>(string detail)
        where T : class => new() { Refusal = ErrorCode.BadRequest, Detail = detail };
}
