namespace OrleansStore.Grains.Abstractions;

/// <summary>An access token as an argument of a grain call.</summary>
/// <remarks>
/// Call filters and some releases of Orleans log the arguments of calls. This type has no property and a fixed <see cref="ToString"/>, so that neither text nor
/// structured logging shows the token.
/// </remarks>
[GenerateSerializer, Immutable, Alias("orleansstore.token")]
internal sealed class SecretToken
{
    [Id(0)]
    private readonly string? _text;

    public SecretToken(string? text) => _text = text;

    /// <summary>The argument of a caller without a token.</summary>
    public static SecretToken None { get; } = new(null);

    /// <summary>Returns a router whose calls carry this token, or the same router if there is none. An empty token is invalid, not missing.</summary>
    public IStoreRouter BindTo(IStoreRouter router) => _text is null ? router : router.WithToken(_text);

    public override string ToString() => "(token)";
}
