namespace OrleansStore.Grains.Clustering;

/// <summary>The calls between silos that have no link or common cluster yet. The silo whose gateway receives a call answers it.</summary>
/// <remarks>Any cluster client can make these calls, so none of them trusts its caller.</remarks>
[Alias("orleansstore.sibling")]
internal interface ISiblingGrain : IGrainWithIntegerKey
{
    /// <summary>Asks a seed to admit the silo that waits at a gateway. The seed fetches the request from there, which checks the silo's certificate.</summary>
    /// <returns>The name and join text of the silo, or else the reason for the refusal.</returns>
    [Alias("admit"), ResponseTimeout("00:00:40")]
    Task<(string? Name, string? Join, string? Refusal, bool IsTransient)> AdmitAsync(string gateway);

    /// <summary>Returns the request of this silo, or null unless it waits to be admitted.</summary>
    [Alias("join-request"), ResponseTimeout("00:00:10")]
    Task<JoinRequest?> GetJoinRequestAsync();

    /// <summary>Returns this silo's copy of the membership table, or null if it uses another clustering provider.</summary>
    [Alias("membership"), ResponseTimeout("00:00:02")]
    Task<MembershipCopy?> ReadMembershipAsync();

    /// <summary>Returns which silo runs here, or null if its store has not started.</summary>
    /// <param name="caller">The calling silo; null if its store has not started.</param>
    /// <param name="expected">The silo that the caller knows at this address, if any.</param>
    [Alias("introduce"), ResponseTimeout("00:00:02")]
    Task<SiloIntroduction?> IntroduceAsync(SiloIntroduction? caller, string? expected);
}
