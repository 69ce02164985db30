using System.Net;
using OrleansStore.Datacenters;
using OrleansStore.Embedded;

namespace OrleansStore.Silo.Settings;

/// <summary>A datacenter on the embedded engine.</summary>
/// <param name="Engine">The engine's options.</param>
/// <param name="Http">Where it serves HTTP.</param>
internal sealed record EmbeddedSettings(EmbeddedOptions Engine, IPEndPoint Http) : DatacenterSettings(Engine.Datacenter, Http)
{
    /// <inheritdoc/>
    public override string EnginePortFlags =>
        (SharesProcess ? SettingDefinitions.PeerPort : Engine.Listen is null ? SettingDefinitions.Peers : SettingDefinitions.Peer).Flag;

    /// <inheritdoc/>
    public override string EngineName => "embedded";

    /// <inheritdoc/>
    public override DatacenterOptions Options => Engine.ToDatacenter();
}
