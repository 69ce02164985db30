using OrleansStore.Verification;

namespace OrleansStore.Simulation.Cluster;

/// <summary>
/// Checks each atomic read of all accounts: the total is unchanged, and it includes every transfer that was acknowledged before the read began.
/// </summary>
internal sealed class TransferChecks(Action<Violation> report)
{
    private int _begun;

    /// <summary>How many counting transactions were told to be performed.</summary>
    public int ToldCount { get; private set; }

    public void ObserveBegin() => _begun++;

    public void ObserveTold() => ToldCount++;

    /// <summary>Takes in what a transaction has read.</summary>
    /// <param name="numbers">The sums of all accounts, and at the end the two counters.</param>
    /// <param name="told">What <see cref="ToldCount"/> was before the transaction was sent.</param>
    public void ObserveRead(long[] numbers, int told)
    {
        if (numbers[..^2].Sum() != 0)
        {
            Report($"the accounts have {string.Join(", ", numbers[..^2])}, which is {numbers[..^2].Sum()} too much");
        }

        if (numbers[^1] != numbers[^2])
        {
            Report($"one bucket has counted to {numbers[^2]} and another one to {numbers[^1]}, in the same transactions");
        }

        if (numbers[^1] < told || numbers[^1] > _begun)
        {
            Report($"{numbers[^1]} transactions have counted; {told} were told to have done so before that was read, and {_begun} were sent");
        }
    }

    private void Report(string what) => report(new Violation(VerifiedProperty.Linearizability, what));
}
