namespace OrleansStore.Grains.Access;

/// <summary>A grain that serves one watch or transfer, and belongs to the caller that used it first.</summary>
/// <param name="gate">Refuses and reports calls.</param>
/// <param name="noun">What the grain serves, for messages.</param>
internal abstract class SingleCallerGrain(ClusterClientGate gate, string noun) : Grain, IIncomingGrainCallFilter
{
    private GrainId? _opener;

    /// <summary>Keeps other cluster clients, which can list the grain keys, from using or deactivating the grain.</summary>
    /// <remarks>Calls from silos pass, because the id of a caller there changes with its scheduler.</remarks>
    public Task Invoke(IIncomingGrainCallContext context)
    {
        _opener ??= context.SourceId;
        if (context.SourceId == _opener || !ClusterClientGate.IsFromClusterClient(context))
        {
            return context.Invoke();
        }

        var reason = $"The {noun} belongs to another caller. Use a new random grain key for each {noun}.";
        return gate.Tolerates(context, reason) ? context.Invoke() : gate.Refuse(context, reason);
    }
}
