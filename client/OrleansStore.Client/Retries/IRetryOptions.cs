namespace OrleansStore.Client.Retries;

/// <summary>The settings of <see cref="RetryLoop"/>. The public options of each client implement and document them.</summary>
internal interface IRetryOptions
{
    TimeSpan Timeout { get; }

    TimeSpan AttemptTimeout { get; }

    TimeSpan InitialBackoff { get; }

    TimeSpan MaxBackoff { get; }
}
