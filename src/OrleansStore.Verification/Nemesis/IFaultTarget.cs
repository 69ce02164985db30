using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Verification.Nemesis;

/// <summary>A cluster and the faults it supports. Used by one run at a time, which injects faults sequentially.</summary>
public interface IFaultTarget
{
    /// <summary>A one-line, human-readable description of the cluster.</summary>
    string Description { get; }

    /// <summary>The HTTP address of each datacenter.</summary>
    IReadOnlyList<Uri> Endpoints { get; }

    /// <summary>Whether the cluster's data outlives the run. If so, the run deletes its keys at the end.</summary>
    bool KeepsItsData => true;

    /// <summary>The unsupported fault kinds, each with the reason.</summary>
    IReadOnlyDictionary<FaultKind, string> Omitted { get; }

    /// <summary>Injects a fault and returns once it is in effect.</summary>
    /// <param name="fault">A fault whose kind is not <see cref="Omitted"/> and whose datacenter indexes are below the number of endpoints.</param>
    /// <param name="cancellationToken">Cancels the wait. <see cref="HealAsync"/> is still called.</param>
    Task InjectAsync(FaultEvent fault, CancellationToken cancellationToken);

    /// <summary>Heals a fault by restoring links and restarting processes. Does not wait for the processes to become ready.</summary>
    /// <param name="fault">The most recently injected fault.</param>
    Task HealAsync(FaultEvent fault);

    /// <summary>Looks for failures that no fault caused, such as processes that exited without being killed.</summary>
    /// <returns>One sentence for each failure found so far.</returns>
    IReadOnlyList<string> FindComplaints();
}
