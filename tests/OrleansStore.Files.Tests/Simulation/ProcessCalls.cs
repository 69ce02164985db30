using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Tests.Harness;

namespace OrleansStore.Files.Tests.Simulation;

/// <summary>Runs the requests of clients in the processes of datacenters. A call fails if its process dies, as a connection would.</summary>
internal sealed class ProcessCalls(VirtualCluster cluster)
{
    private readonly List<(VirtualProcess Process, Action Break)> _open = [];

    /// <summary>Returns the process of a datacenter that accepts connections.</summary>
    /// <exception cref="StoreException">The datacenter does not run.</exception>
    public VirtualProcess Connect(int number) => cluster.Running.Contains(number) ? cluster.ProcessOf(number) : throw Refused(number);

    /// <param name="number">The datacenter.</param>
    /// <param name="process">The process in which the work must run.</param>
    /// <param name="mayWrite">Whether the death of the process leaves the outcome unknown.</param>
    /// <param name="work">The work.</param>
    public async Task<T> RunAsync<T>(int number, VirtualProcess process, bool mayWrite, Func<Task<T>> work)
    {
        if (Connect(number) != process)
        {
            throw Refused(number);
        }

        var broken = new TaskCompletionSource<T>();
        var code = mayWrite ? ErrorCode.OutcomeUnknown : ErrorCode.Unavailable;
        (VirtualProcess, Action) call = (process, () => broken.TrySetException(new StoreException(code, $"dc{number} died.", isTransient: true)));
        _open.Add(call);
        var first = await Task.WhenAny(cluster.Begin(number, work), broken.Task);
        _open.Remove(call);
        return await first;
    }

    /// <summary>Fails the calls to a datacenter that is about to be killed.</summary>
    public void Break(int number) => _open.FindAll(call => call.Process == cluster.ProcessOf(number)).ForEach(static call => call.Break());

    private static StoreException Refused(int number) => new(ErrorCode.Unavailable, $"dc{number} does not run.", isTransient: true);
}
