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

    public SecretToken(string text) => _text = text;

    /// <summary>Returns the token; empty if the message had none.</summary>
    public string Reveal() => _text ?? string.Empty;

    public override string ToString() => "(token)";
}
