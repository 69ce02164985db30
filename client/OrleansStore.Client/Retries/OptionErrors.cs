namespace OrleansStore.Client.Retries;

/// <summary>Range checks for the options of both clients. Each adds one sentence, with the invalid value, to a list of errors.</summary>
internal static class OptionErrors
{
    public static void CheckRetries(this List<string> errors, IRetryOptions options)
    {
        errors.CheckTime(nameof(options.Timeout), options.Timeout, CallOptions.MaxTimeout);
        errors.CheckTime(nameof(options.AttemptTimeout), options.AttemptTimeout, CallOptions.MaxTimeout);
        errors.CheckTimes(nameof(options.InitialBackoff), options.InitialBackoff, nameof(options.MaxBackoff), options.MaxBackoff, CallOptions.MaxTimeout);
    }

    /// <summary>Checks the first and the longest value of a delay that grows.</summary>
    public static void CheckTimes(this List<string> errors, string firstName, TimeSpan first, string longestName, TimeSpan longest, TimeSpan max)
    {
        errors.CheckTime(firstName, first, max);
        errors.CheckTime(longestName, longest, max);
        if (first > longest)
        {
            errors.Add($"{firstName} is {first}; it must not be above {longestName}, which is {longest}.");
        }
    }

    public static void CheckTime(this List<string> errors, string name, TimeSpan value, TimeSpan max) =>
        errors.CheckRange(name, value, TimeSpan.FromMilliseconds(1), max);

    public static void CheckRange<T>(this List<string> errors, string name, T value, T min, T max)
        where T : IComparable<T>
    {
        if (value.CompareTo(min) < 0 || value.CompareTo(max) > 0)
        {
            errors.Add($"{name} is {value}; it must be between {min} and {max}.");
        }
    }
}
