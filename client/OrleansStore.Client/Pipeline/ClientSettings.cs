using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace OrleansStore.Client.Pipeline;

/// <summary>The settings that all views of a client share, and that no request carries.</summary>
/// <param name="Json">The options of typed values; null for the defaults.</param>
/// <param name="Logger">The client's logger.</param>
internal sealed record ClientSettings(JsonSerializerOptions? Json, ILogger Logger)
{
    public static readonly ClientSettings Default = new(Json: null, NullLogger.Instance);

    /// <summary>Whether requests must be sent from the caller's scheduler, as a grain requires.</summary>
    public bool KeepsContext { get; init; }

    public static ClientSettings Of(IStore? store) => store is IForwardingStore own ? own.Transport.Settings : Default;
}
