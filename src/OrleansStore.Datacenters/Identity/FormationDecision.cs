using System.Collections.Immutable;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The next action of a folder that does not hold a store yet.</summary>
/// <param name="Kind">The step.</param>
/// <param name="StoreId">
/// The store that the step concerns. It is <see cref="StoreId.None"/> for <see cref="FormationStep.Wait"/>, and for <see cref="FormationStep.Propose"/>, whose
/// id has not been generated yet.
/// </param>
/// <param name="Founders">The founders of that store. Empty when waiting.</param>
/// <param name="Reason">The reason for waiting, which the status shows. Empty for any other step.</param>
internal readonly record struct FormationDecision(FormationStep Kind, StoreId StoreId, ImmutableArray<Founder> Founders, string Reason)
{
    public static FormationDecision Wait(string reason) => new(FormationStep.Wait, StoreId.None, [], reason);
}
