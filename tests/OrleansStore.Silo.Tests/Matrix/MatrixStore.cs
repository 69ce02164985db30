using System.Collections;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas;
using OrleansStore.Silo.Hosting;
using OrleansStore.Silo.Limits;
using OrleansStore.Silo.Settings;
using OrleansStore.Storage.Testing;
using OrleansStore.Testing.Hosting;

namespace OrleansStore.Silo.Tests.Matrix;

/// <summary>The server's own hosts with all fronts and access control, on disks in memory. Datacenters are numbered from 1.</summary>
internal sealed class MatrixStore : IAsyncDisposable
{
    /// <summary>The keyspace of everything that is written over REST and S3.</summary>
    public const string App = "app";

    /// <summary>The prefix on which <see cref="Owner"/> has all rights.</summary>
    public const string Prefix = "ann-";

    /// <summary>The S3 bucket, and so the directory, of all files.</summary>
    public const string Bucket = Prefix + "files";

    public static readonly string[] Keyspaces = [App, "etcd", "consul"];

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    private readonly TestFolder _folder = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly string _rootToken = AccessTokens.Create();
    private readonly MemoryDisk[] _disks;
    private readonly (DatacenterHost Host, CallerLimits Limits)?[] _running;
    private readonly int _firstPeerPort;
    private readonly bool _usesTables;
    private readonly ConcurrentDictionary<int, BucketSilo> _silos = new();
    private volatile MemoryReading _memory = MemoryReading.Unlimited;
    private Account _owner;

    public MatrixStore(int datacenters = 1, bool usesTables = false)
    {
        _usesTables = usesTables;
        _disks = [.. Enumerable.Range(0, datacenters).Select(_ => NewDisk())];
        _running = new (DatacenterHost, CallerLimits)?[datacenters];
        _firstPeerPort = FreePorts.Take(datacenters);
        _owner = Root;
        File.WriteAllText(PathOf("root"), $"{TokenHash.Of(_rootToken)}\n");
    }

    public ShiftedClock Clock { get; } = new();

    /// <summary>The reading that all datacenters get when they measure their memory.</summary>
    public MemoryReading Memory
    {
        get => _memory;
        set => _memory = value;
    }

    /// <summary>Whether every running datacenter with free disk space has moved all that it can out of memory.</summary>
    public bool IsFlushed => Numbers.All(number => _running[number - 1] is null || _silos[number] is { UnflushedBytes: 0 } or { Shortage: not null });

    private Account Root => new(_rootToken, "", "", _rootToken);

    private IEnumerable<int> Numbers => Enumerable.Range(1, _disks.Length);

    /// <summary>Returns a path in a real folder, for keys and backups.</summary>
    public string PathOf(string name) => _folder.Child(name);

    public MemoryDisk DiskOf(int number) => _disks[number - 1];

    public void ReplaceDisk(int number) => _disks[number - 1] = NewDisk();

    public Caller Administrator(int through = 1) => Connect(Root, through);

    public Caller Owner(int through = 1) => Connect(_owner, through);

    public Caller Connect(Account account, int through = 1) => new(_http, _running[through - 1]!.Value.Host, account);

    /// <summary>Takes the owner's credentials from the store whose backup was restored here.</summary>
    public void AdoptOwner(MatrixStore original) => _owner = original._owner with { AccessToken = _rootToken };

    /// <summary>Starts all datacenters, and creates the keyspaces, the owner and the S3 bucket.</summary>
    /// <param name="policy">Further settings of the keyspaces, as a JSON object.</param>
    /// <param name="flags">Further flags of the servers.</param>
    public async Task CreateAsync(string policy = "{}", params string[] flags)
    {
        await Task.WhenAll(Numbers.Select(number => StartAsync(number, flags)));
        foreach (var keyspace in Keyspaces)
        {
            // Without compression, a search of the disks finds the content of blocks.
            var settings = JsonNode.Parse(policy)!;
            (settings["buckets"], settings["history"], settings["compression"]) = (keyspace == App ? 2 : 1, "1h", false);
            await Administrator().RestAsync("PUT", $"keyspaces/{keyspace}", settings);
        }

        _owner = await CreateAccountAsync("owner", "*", Prefix) with { AccessToken = _rootToken };
        await Owner().S3Async(s3 => s3.PutBucketAsync(Bucket));

        // A datacenter encrypts new blocks until all others have reported that they have no key, and a search would then miss them.
        foreach (var number in Numbers)
        {
            await Until.TrueAsync($"dc{number} knows all disks", async () => _disks.Length
                == (await Administrator(number).RestAsync("GET", "disks")).Json["disks"]!.AsArray().Count(static disk => (bool)disk!["reachable"]!));
        }
    }

    /// <summary>Starts a datacenter, and waits until it serves.</summary>
    public async Task StartAsync(int number, params string[] flags)
    {
        const string AnyPort = "127.0.0.1:0";
        var peers = string.Join(',', Numbers.Select(each => $"dc{each}=127.0.0.1:{_firstPeerPort + each - 1}"));
        string[] arguments =
        [
            "--datacenter", $"dc{number}", "--peers", peers, "--data", PathOf("data"), "--buckets", "2", "--disk-reserve", "64MiB",
            "--http", AnyPort, "--s3", AnyPort, "--etcd", AnyPort, "--consul", AnyPort, "--access", "on", "--root-token-file", PathOf("root"), .. flags,
        ];
        var reading = SettingsReader.Read(arguments, new Hashtable(), PathOf("appsettings.json"));
        Assert.True(reading.Settings is not null, reading.Complaint);
        var settings = (EmbeddedSettings)reading.Settings.Datacenters[0];
        settings.Engine.AdaptEnvironment = environment => environment with
        {
            Files = DiskOf(number),
            ReadMemory = () => Memory,
            InterceptStorage = (silo, open) => open(_silos[number] = (BucketSilo)silo),
        };
        settings.Engine.Buckets.Tables = _usesTables ? new() { ChangeBytes = 0, CacheBytes = 0, IsSlow = number % 2 == 1 } : new();

        var limits = CallerLimits.Create(reading.Settings, NullLoggerFactory.Instance, Clock);
        var host = await DatacenterHost.StartAsync(settings, StopTimeout, limits, NullLoggerFactory.Instance, Clock);
        _running[number - 1] = (host, limits);
        await Until.TrueAsync($"dc{number} is ready", () => host.Store.NotReadyReason is null);
        await Until.TrueAsync($"dc{number} has the newest feature level", async () => !(await host.Store.GetVersionAsync()).IsPending);
    }

    public async Task StopAsync(int number)
    {
        var host = _running[number - 1]!.Value.Host;
        await host.StopRequestsAsync();
        await host.StopEngineAsync(StopTimeout);
        await CloseAsync(number);
    }

    /// <summary>Creates a user with all rights on the keys, paths, locks and services of a prefix.</summary>
    public async Task<Account> CreateAccountAsync(string user, string keyspace, string prefix)
    {
        string[] rights = ["read", "write", "lock"];
        var rules = new[] { new { keyspace, prefix, rights }, new { keyspace, prefix = $"_services/{prefix}", rights } };
        await Administrator().RestAsync("PUT", $"access/roles/{user}", new { rules });
        await Administrator().RestAsync("PUT", $"access/users/{user}", new { roles = new[] { user } });
        var token = (await Administrator().RestAsync("POST", "access/credentials", new { user }))["token"];
        var key = await Administrator().RestAsync("POST", "access/credentials", new { user, kind = "s3", keyspace = App });
        return new Account(token, key["id"], key["token"], token);
    }

    /// <summary>Changes the policy of all <see cref="Keyspaces"/>.</summary>
    public async Task SetPolicyAsync(string policy)
    {
        foreach (var keyspace in Keyspaces)
        {
            await Administrator().RestAsync("PUT", $"keyspaces/{keyspace}", policy);
        }
    }

    /// <summary>Lists the files of a datacenter in which a text is readable.</summary>
    public List<string> Find(int number, string text)
    {
        var (disk, bytes) = (DiskOf(number).Clone(), Encoding.UTF8.GetBytes(text));
        return [.. disk.Files().Select(static file => file.Path).Where(path => disk.Content(path).AsSpan().IndexOf(bytes) >= 0)];
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await Task.WhenAll(Numbers.Select(CloseAsync));
        _folder.Dispose();
    }

    private async Task CloseAsync(int number)
    {
        if (_running[number - 1] is var (host, limits))
        {
            _running[number - 1] = null;
            await host.DisposeAsync();
            limits.Dispose();
        }
    }

    private MemoryDisk NewDisk()
    {
        var disk = new MemoryDisk(seed: 1);
        disk.Put(PathOf("data/.keep"), []);
        return disk;
    }
}
