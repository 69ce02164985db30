using System.Diagnostics;
using System.Globalization;
using System.Runtime.Versioning;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Processes;

namespace OrleansStore.Verification.Tests.Nemesis;

/// <summary>What is said of processes that end, on a program that does nothing but live.</summary>
[Trait("Category", "Integration")]
[UnsupportedOSPlatform("windows")]
public sealed class OwnClusterTests : IAsyncLifetime
{
    // Tells its process id in a file beside itself that has the name of its datacenter, has a folder of data, and ends in good order when it is asked to.
    private const string Program = """
        #!/bin/sh
        echo "$2 is here"
        name=$2
        while [ "$1" != --data ]; do shift; done
        mkdir -p "$2/$name" && echo old >> "$2/$name/data"
        trap 'exit 0' TERM
        echo $$ > "$0.$name.new" && mv "$0.$name.new" "$0.$name"
        while :; do sleep 0.05; done
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("own-cluster-");
    private OwnCluster _cluster = null!;

    private string ProgramFile => Path.Combine(_folder.FullName, "program");

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(ProgramFile, Program);
        File.SetUnixFileMode(ProgramFile, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        _cluster = await OwnCluster.StartAsync(
            new OwnClusterOptions { Program = ProgramFile, Folder = Path.Combine(_folder.FullName, "data") }, new SplitMix64((ulong)Environment.ProcessId),
            TimeProvider.System);
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [LinuxTheory]
    [InlineData(FaultKind.Kill)]
    [InlineData(FaultKind.AllKilled)]
    [InlineData(FaultKind.Stop)]
    [InlineData(FaultKind.Partition)]
    public async Task ProcessThatEndedByItself_IsComplainedOf_WhateverIsDoneToItThen(FaultKind kind)
    {
        await EndAsync("dc2");

        await InjectAndHealAsync(kind);

        var complaint = Assert.Single(_cluster.FindComplaints());
        Assert.StartsWith("dc2 exited unexpectedly with exit code 137", complaint, StringComparison.Ordinal);
        Assert.Contains("dc2 is here", complaint, StringComparison.Ordinal);
    }

    [LinuxFact]
    public async Task ProcessThatEndedByItself_IsComplainedOfEachTime()
    {
        for (var times = 1; times <= 2; times++)
        {
            await EndAsync("dc2");
            await InjectAndHealAsync(FaultKind.Partition);

            Assert.Equal(times, _cluster.FindComplaints().Count);
        }
    }

    [LinuxTheory]
    [InlineData(FaultKind.Kill)]
    [InlineData(FaultKind.AllKilled)]
    [InlineData(FaultKind.Stop)]
    public async Task ProcessThatWasKilled_IsNotComplainedOf(FaultKind kind)
    {
        await InjectAndHealAsync(kind);

        Assert.Empty(_cluster.FindComplaints());
    }

    [LinuxFact]
    public async Task ProcessThatIsReplaced_HasAnEmptyFolder_AndIsNotComplainedOf()
    {
        var data = Path.Combine(_folder.FullName, "data", "dc2", "data");
        await AwaitStartAsync("dc2");
        var first = await File.ReadAllTextAsync($"{ProgramFile}.dc2");
        File.Delete($"{ProgramFile}.dc2");

        await InjectAndHealAsync(FaultKind.Replace);

        await AwaitStartAsync("dc2");
        Assert.NotEqual(first, await File.ReadAllTextAsync($"{ProgramFile}.dc2"));
        Assert.Equal("old\n", await File.ReadAllTextAsync(data));
        Assert.Empty(_cluster.FindComplaints());
    }

    private async Task InjectAndHealAsync(FaultKind kind)
    {
        var fault = new FaultEvent(kind, TimeSpan.Zero, TimeSpan.Zero, Victim: 1, Peer: 1, IsInbound: false);
        await _cluster.InjectAsync(fault, CancellationToken.None);
        await _cluster.HealAsync(fault);
    }

    /// <summary>Ends a process behind the back of its cluster.</summary>
    private async Task EndAsync(string datacenter)
    {
        var file = await AwaitStartAsync(datacenter);
        using var process = Process.GetProcessById(int.Parse(await File.ReadAllTextAsync(file), CultureInfo.InvariantCulture));
        File.Delete(file);
        process.Kill();
        await process.WaitForExitAsync();
    }

    /// <returns>The file with its process id.</returns>
    private async Task<string> AwaitStartAsync(string datacenter)
    {
        var file = $"{ProgramFile}.{datacenter}";
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!File.Exists(file))
        {
            await Task.Delay(10, patience.Token);
        }

        return file;
    }
}
