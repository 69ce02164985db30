using System.Net;
using OrleansStore.Datacenters;
using OrleansStore.Grains.Hosting;

namespace OrleansStore.Silo.Settings;

/// <summary>A datacenter on the Orleans engine: one silo.</summary>
/// <param name="Engine">The engine's options.</param>
/// <param name="Http">Where it serves HTTP.</param>
internal sealed record OrleansSettings(OrleansDatacenterOptions Engine, IPEndPoint Http) : DatacenterSettings(Engine.Store.Datacenter, Http)
{
    /// <inheritdoc/>
    public override string EnginePortFlags => $"{SettingDefinitions.SiloPort.Flag} and {SettingDefinitions.GatewayPort.Flag}";

    /// <inheritdoc/>
    public override string EngineName => "orleans";

    /// <inheritdoc/>
    public override DatacenterOptions Options => Engine.Store.ToDatacenter(Engine.Store.Silo, Engine.Store.Join);
}
