using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Files.Silos;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters;

/// <summary>Reports the protection of this process to the others, and warns about its certificates and about processes that differ from it.</summary>
internal sealed class DatacenterProtection(
    DatacenterOptions options, DatacenterEnvironment environment, DatacenterEncryption encryption, BucketSilo silo, DatacenterFiles files)
{
    private readonly SiloSurvey _survey = new(files.Node.Control, environment.Logger);
    private volatile bool _wasAsked;

    /// <summary>Begins to answer requests for the report of this process, and to compare it. The work ends with that of the files.</summary>
    public void Start()
    {
        var (context, startedAt) = (files.Node.Context, environment.Time.GetTimestamp());
        files.Node.Control.SiloReport = () =>
        {
            _wasAsked = true;
            var report = SiloReport.Of(files.Router, context.Environment.Silo, environment.Time.GetElapsedTime(startedAt));
            return (report with { Protection = Describe(), Tables = silo.TableStatistics }).Encode();
        };
        context.Tasks.Repeat("silo-comparison", SiloSurvey.Interval, stopping => IsComparisonNeeded() ? _survey.CompareAsync(stopping) : Task.CompletedTask);
    }

    public Readiness AddTo(Readiness readiness)
    {
        var access = files.Router.Access;
        return new([.. readiness.Reasons, .. access.Certificates.ListWarnings(access.Mode, environment.Time.GetUtcNow()), .. _survey.Differences]);
    }

    // A store without any protection pays nothing. If one process has some, it asks the others, which then compare too.
    private bool IsComparisonNeeded() => _wasAsked || options.Access.Mode != AccessMode.Off
        || Describe() is { Encryption: not EncryptionState.Off } or { EncryptsBackups: true } or { Tls: true };

    private SiloProtection Describe()
    {
        var (access, memory) = (files.Router.Access, silo.Memory.Usage);
        return new(encryption.State, access.Mode, environment.Program.Name)
        {
            EncryptsBackups = options.Backup.Targets.Count > 0 ? options.Backup.Keys is not null : null,
            Tls = access.Certificates.Http is not null,
            RequiresClientCertificate = access.Certificates.RequiresClientCertificate,
            CertificateExpiry = access.Certificates.EarliestEnd,
            MemoryUsedBytes = memory.UsedBytes,
            MemoryLimitBytes = memory.LimitBytes == long.MaxValue ? null : memory.LimitBytes,
        };
    }
}
