using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>Encrypts all datacenters, rotates their data keys, and searches their disks for plaintext, also after each crash.</summary>
/// <remarks>It searches in runs without encryption, too. There it must find the plaintext, which shows that the search works.</remarks>
internal sealed class SimEncryption(SimCluster cluster) : SimUser(cluster), IDisposable
{
    private readonly TestKeyFile? _key = cluster.Faults.Uses(SimFeatures.Encryption) ? new() : null;

    public override ClusterSettings Configure(ClusterSettings settings) => _key is null ? settings : settings with { Encryption = _key.Options };

    public override void Prepare()
    {
        foreach (var datacenter in _key is null ? [] : Cluster.All)
        {
            datacenter.Crashed += () => Search(datacenter);
        }
    }

    public override void Finish() => Cluster.Datacenters.ToList().ForEach(Search);

    public void Dispose() => _key?.Dispose();

    protected override Task WorkAsync() => _key is null ? Task.CompletedTask : RepeatAsync(5_000, async () =>
    {
        Search(Cluster.Any());
        Cluster.Reached("data key rotated", (await Console.IssueAsync(new RotateDataKeyRequest())).IsDone);
    });

    private void Search(SimDatacenter datacenter)
    {
        Cluster.Reached("encrypted disk searched", _key is not null);
        foreach (var (path, _) in datacenter.Disk.Files().Where(file => datacenter.Disk.Content(file.Path).AsSpan().IndexOf(SimMarks.Secret) >= 0))
        {
            if (_key is not null)
            {
                Cluster.Checks.Report(new Violation(VerifiedProperty.Encryption, $"{path} holds plaintext"));
            }

            Cluster.Reached(path.Contains("/blocks/", StringComparison.Ordinal) ? "plaintext in an unencrypted block" : "plaintext in unencrypted records");
        }
    }
}
