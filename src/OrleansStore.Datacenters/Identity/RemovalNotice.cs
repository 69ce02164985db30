namespace OrleansStore.Datacenters.Identity;

/// <summary>The message that a removed datacenter gives in its log, its readiness and its answers.</summary>
internal static class RemovalNotice
{
    public static string For(string datacenter) =>
        $"Datacenter {datacenter} was removed from the store and serves no requests. Use another datacenter. This one can be stopped, and its data deleted.";
}
