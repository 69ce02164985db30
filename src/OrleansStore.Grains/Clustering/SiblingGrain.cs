using Orleans.Concurrency;

namespace OrleansStore.Grains.Clustering;

/// <inheritdoc cref="ISiblingGrain"/>
[StatelessWorker, Reentrant]
internal sealed class SiblingGrain(Seed seed, SeedClient joiner, Introductions introductions, MembershipGossip? gossip = null) : Grain, ISiblingGrain
{
    public async Task<(string? Name, string? Join, string? Refusal, bool IsTransient)> AdmitAsync(string gateway)
    {
        try
        {
            var admission = await seed.AdmitAsync(gateway);
            return (admission.Name, admission.Join, null, false);
        }
        catch (StoreException refusal)
        {
            return (null, null, refusal.Message, refusal.IsTransient);
        }
    }

    public Task<JoinRequest?> GetJoinRequestAsync() => Task.FromResult(joiner.Pending);

    public Task<MembershipCopy?> ReadMembershipAsync() => Task.FromResult(gossip?.Copy);

    public Task<SiloIntroduction?> IntroduceAsync(SiloIntroduction? caller, string? expected) => Task.FromResult(introductions.Receive(caller, expected));
}
