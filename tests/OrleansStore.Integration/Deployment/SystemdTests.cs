using System.Net.Sockets;
using System.Text;

namespace OrleansStore.Integration.Deployment;

/// <summary>The files in <c>infra/systemd</c>. The tests take the place of systemd.</summary>
public sealed class SystemdTests
{
    private static readonly ILookup<string, string> Unit = ReadAssignments("orleansstore.service");

    [ProgramFact("systemd-analyze")]
    public async Task Unit_IsValid()
    {
        await using var machine = new LoopbackDeployment([Machine(1)]);
        var unit = (await File.ReadAllTextAsync(Repository.PathOf("infra/systemd/orleansstore.service")))
            .Replace(Unit["ExecStart"].Single(), Environment.ProcessPath, StringComparison.Ordinal);
        await File.WriteAllTextAsync(Path.Combine(machine.Folder, "orleansstore.service"), unit);

        // An unknown key is only a warning.
        var (exitCode, output) = await machine.RunAsync(0, "sh", "-c", "systemd-analyze verify ./orleansstore.service 2>&1");

        Assert.True(exitCode == 0 && !output.Contains("orleansstore", StringComparison.Ordinal), output);
        await machine.CheckSettingsAsync(0);
    }

    [LinuxFact, Trait("Category", "Slow")]
    public async Task Server_NotifiesOfItsStartAndStop_WithTheShippedSettings()
    {
        await using var machines = new LoopbackDeployment([Machine(1), Machine(2), Machine(3)]);
        await machines.InstallCertificatesAsync();
        var socketPath = Path.Combine(machines.Folder, "notify");
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(socketPath));
        for (var i = 0; i < 3; i++)
        {
            Directory.CreateDirectory(machines.Translate(i, string.Join('/', "", "var", "log", Unit["LogsDirectory"].Single())));
        }

        var first = machines.Start(0, ("NOTIFY_SOCKET", socketPath));
        Assert.StartsWith("STATUS=not ready: ", await ReceiveAsync(systemd), StringComparison.Ordinal);
        var unheard = machines.Start(1, ("NOTIFY_SOCKET", $"{socketPath}-missing"));
        machines.Start(2);

        var messages = await ReceiveUntilAsync(systemd, "STATUS=ready");
        Assert.Single(messages, message => message.StartsWith("READY=1\n", StringComparison.Ordinal));
        await unheard.ReadyAsync(1);
        Assert.Contains("cannot be notified", unheard.Errors, StringComparison.Ordinal);
        var stopped = first.TerminateAsync();
        await ReceiveUntilAsync(systemd, "STOPPING=1");
        Assert.Equal(0, await stopped);
    }

    [LinuxFact]
    public async Task PackageScripts_LeaveTheUnitToTheHelpersOfDebian()
    {
        // The scripts find only these stand-ins, so they cannot change this machine.
        const string Script = """
            mkdir bin
            for tool in getent systemctl deb-systemd-invoke deb-systemd-helper; do
              printf '#!/bin/sh\necho %s "$1" >> calls\n' $tool > bin/$tool
              chmod +x bin/$tool
            done
            for step in 'postinst configure 0.4.0' 'prerm remove' 'postrm remove' 'postrm purge'; do
              sed 's|/run/systemd/system|.|' "$0/${step%% *}" > script
              PATH=$PWD/bin /bin/sh script ${step#* }
            done
            """;
        using var folder = new TestFolder();

        await ProgramRun.SucceedAsync(folder.Path, "sh", "-ec", Script, Repository.PathOf("infra/debian"));

        var calls = (await File.ReadAllLinesAsync(folder.Child("calls"))).Except(["getent group", "getent passwd", "systemctl daemon-reload"]);
        Assert.Equal(
            "deb-systemd-helper update-state, deb-systemd-invoke try-restart, deb-systemd-invoke stop, deb-systemd-helper purge", string.Join(", ", calls));
    }

    [LinuxFact, Trait("Category", "Slow")]
    public async Task Start_Warns_IfABackupFolderCannotBeWritten()
    {
        // Permissions do not stop root, but the limit of 4,096 bytes for a path does.
        using var folder = new TestFolder();
        var target = folder.Path;
        while (target.Length < 4070)
        {
            target = Path.Combine(target, new string('a', 19));
        }

        Directory.CreateDirectory(target);
        await using var server = new SiloRun(
            folder.Path, $"--datacenter dc1 --http 127.0.0.1:0 --peers dc1=127.0.0.1:{FreePorts.Take()} --buckets 2 --backup-target main=file:{target}");

        await server.ReadyAsync(1);
        await Until.TrueAsync("the server warns", () => (server.Errors + server.Output).Contains($"ReadWritePaths={target}", StringComparison.Ordinal));
    }

    /// <summary>The shipped settings are those of dc1. Another machine swaps its name and address with that one's.</summary>
    private static DeployedServer Machine(int number)
    {
        var variables = ReadAssignments("orleansstore.env").Select(group => (Name: group.Key, Value: group.Single()))
            .Concat(Unit["Environment"].Select(pair => pair.Split('=', 2)).Select(pair => (Name: pair[0], Value: pair[1])))
            .ToDictionary(pair => pair.Name, pair => Swap(Swap(pair.Value, "dc1", $"dc{number}"), "10.0.1.1", $"10.0.{number}.1"));
        return new DeployedServer(variables, $"10.0.{number}.1");

        static string Swap(string text, string one, string other) =>
            string.Join(other, text.Split(one).Select(part => part.Replace(other, one, StringComparison.Ordinal)));
    }

    private static ILookup<string, string> ReadAssignments(string file) => File.ReadLines(Repository.PathOf($"infra/systemd/{file}"))
        .Where(line => line.Length > 0 && char.IsLetter(line[0]))
        .Select(line => line.Split('=', 2))
        .ToLookup(pair => pair[0], pair => pair[1]);

    private static async Task<List<string>> ReceiveUntilAsync(Socket socket, string line)
    {
        List<string> messages = [await ReceiveAsync(socket)];
        while (!messages[^1].Split('\n').Contains(line))
        {
            messages.Add(await ReceiveAsync(socket));
        }

        return messages;
    }

    private static async Task<string> ReceiveAsync(Socket socket)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var buffer = new byte[4096];
        return Encoding.UTF8.GetString(buffer, 0, await socket.ReceiveAsync(buffer, deadline.Token));
    }
}
