namespace OrleansStore.Grains.Abstractions;

/// <summary>A response of the router: either a result with its identifiers, or a refusal.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
[GenerateSerializer, Immutable, Alias("orleansstore.answer`1")]
public sealed class RouterAnswer<T>
    where T : class
{
    /// <summary>The result. It is null if <see cref="Refusal"/> is set, and after any failure of a request for files.</summary>
    [Id(0)]
    public T? Result { get; init; }

    /// <summary>The bucket of the request's keys, or the default value for a scan or a refusal that has none.</summary>
    [Id(1)]
    public BucketId Bucket { get; init; }

    /// <summary>The id of the request. For a write, use it to query the outcome.</summary>
    [Id(2)]
    public RequestId RequestId { get; init; }

    /// <summary>
    /// The reason why the request was refused, or null if there is a result. A refused request had no effect, and a retry would be refused too.
    /// </summary>
    [Id(3)]
    public ErrorCode? Refusal { get; init; }

    /// <summary>The message of <see cref="Refusal"/> or <see cref="TransientError"/>. It contains no values.</summary>
    [Id(4)]
    public string? Detail { get; init; }

    /// <summary>
    /// The position that the caller has seen after this response, as the text of a <see cref="StorePosition"/>. Null if it is unknown.
    /// </summary>
    [Id(5)]
    public string? Position { get; init; }

    /// <summary>
    /// The reason why the result is "unavailable", if it has a code of its own such as <see cref="ErrorCode.AccessStale"/>; otherwise null. A retry may
    /// succeed. The request had no effect, unless the code is <see cref="ErrorCode.OutcomeUnknown"/>.
    /// </summary>
    [Id(6)]
    public ErrorCode? TransientError { get; init; }

    /// <summary>Runs when Orleans serializes the response into the buffer of a connection.</summary>
    [field: NonSerialized]
    internal Action? OnSent { get; set; }

    // Only the serializer reads this. Orleans' own serialization callbacks would need a service that every client registers.
    [Id(7)]
    internal bool SendNotice
    {
        get
        {
            OnSent?.Invoke();
            return false;
        }

        set => _ = value;
    }
}
