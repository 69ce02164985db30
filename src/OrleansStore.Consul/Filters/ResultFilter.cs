using System.Text.RegularExpressions;
using OrleansStore.Consul.Calls;

namespace OrleansStore.Consul.Filters;

/// <summary>Applies the parameter <c>filter</c>. It sees only results that the caller may read.</summary>
internal static class ResultFilter
{
    /// <summary>How long a filter may run on the results of one query.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(10);

    /// <summary>Returns a function that selects results. Call this before a query blocks, so that a mistake is reported at once.</summary>
    public static Func<IEnumerable<T>, IEnumerable<T>> ReadFilter<T>(this ConsulCall call)
        where T : class
    {
        if (call.Query.Text("filter") is not { } text)
        {
            return static results => results;
        }

        // Compiling regular expressions is costly enough to need an admission slot.
        _ = call.Enter(isWrite: false);
        var predicate = FilterParser.Parse(text, typeof(T));
        return results => Apply<T>(predicate, results, call.Exchange.Facade.Time, call.Aborted);
    }

    /// <summary>Selects all results before the response starts, because a failure must still be able to set its status.</summary>
    public static List<T> Apply<T>(Predicate<T> predicate, IEnumerable<T> results, TimeProvider time, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        return [.. results.Where(Includes)];

        bool Includes(T result)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                return time.GetElapsedTime(started) <= MaxDuration ? predicate(result) : throw TooSlow();
            }
            catch (RegexMatchTimeoutException)
            {
                throw TooSlow();
            }
        }
    }

    private static ConsulException TooSlow() => ConsulException.Failed($"The filter ran for more than {MaxDuration.TotalSeconds} seconds. Use a simpler one.");
}
