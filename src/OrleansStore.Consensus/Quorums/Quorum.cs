using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Quorums;

/// <summary>Majority calculations, independent of roles and terms.</summary>
/// <remarks>An empty set of voters agrees to everything. In a running group, the only empty set is the outgoing half of a non-joint configuration.</remarks>
internal static class Quorum
{
    /// <summary>The maximum number of voters in one half of a configuration. Larger groups add latency and bring no benefit.</summary>
    public const int MaxVoters = 31;

    /// <summary>The majority value of an empty set of voters.</summary>
    public const ulong Everything = ulong.MaxValue;

    /// <summary>Returns the largest value that a majority has reached.</summary>
    /// <param name="values">One value per voter, in any order; a voter that has not answered counts with 0. The span is sorted in place.</param>
    public static ulong MajorityValue(Span<ulong> values)
    {
        if (values.IsEmpty)
        {
            return Everything;
        }

        Invariant.Check(values.Length <= MaxVoters, $"voters={values.Length} must be at most {MaxVoters}");
        values.Sort();

        // Ascending order: the slot (count - 1) / 2 has count / 2 + 1 voters at or above it, a majority.
        return values[(values.Length - 1) / 2];
    }

    /// <summary>Returns the state of an election in one half of a configuration.</summary>
    /// <param name="voters">The number of voters.</param>
    /// <param name="granted">The number of voters that granted their vote.</param>
    /// <param name="rejected">The number of voters that rejected the request.</param>
    public static VoteResult MajorityVote(int voters, int granted, int rejected)
    {
        Invariant.Check(granted + rejected <= voters, $"granted={granted} rejected={rejected} voters={voters}");
        if (voters == 0)
        {
            return VoteResult.Won;
        }

        var majority = (voters / 2) + 1;
        if (granted >= majority)
        {
            return VoteResult.Won;
        }

        return voters - rejected >= majority ? VoteResult.Pending : VoteResult.Lost;
    }

    /// <summary>Combines the results of the two halves of a joint configuration. Both must agree (Raft section 6).</summary>
    public static VoteResult Both(VoteResult incoming, VoteResult outgoing)
    {
        if (incoming == VoteResult.Lost || outgoing == VoteResult.Lost)
        {
            return VoteResult.Lost;
        }

        return incoming == VoteResult.Won && outgoing == VoteResult.Won ? VoteResult.Won : VoteResult.Pending;
    }
}
