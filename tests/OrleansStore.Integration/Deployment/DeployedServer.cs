namespace OrleansStore.Integration.Deployment;

/// <summary>A datacenter as the deployment files describe it.</summary>
/// <param name="Variables">Its environment.</param>
/// <param name="Hosts">Its IP address, followed by the names that the platform gives it.</param>
internal sealed record DeployedServer(Dictionary<string, string> Variables, params string[] Hosts)
{
    public string Name => Variables["ORLEANSSTORE__DATACENTER"];
}
