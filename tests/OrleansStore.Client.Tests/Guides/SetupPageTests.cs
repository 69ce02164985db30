using System.Diagnostics;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>The setup page, on machines with names, both address families, TLS and tokens. <c>machines.sh</c> makes them from namespaces.</summary>
[Collection(AloneCollection.Name), Trait("Category", "Slow"), Trait("Category", "Long")]
public sealed class SetupPageTests
{
    public const string Page = "infra/docs/operate/setup.md";

    // dc1 dials the link to dc2, and dc3 accepts it.
    private const string KillSecondServer = """
        ssh dc2.example.com 'kill -9 $(cat /run/orleansstore.pid)'
        health() { curl -s --cacert "$OSTORE_CA" -H "Authorization: Bearer $(cat "$OSTORE_TOKEN_FILE")" https://$1.example.com:5101/health/ready; }
        for dc in dc1 dc3; do
          until [[ $(health $dc) = *'refused at 192.0.2.2:'*'down since'* ]]; do sleep 1; done
        done

        """;

    [NamespaceFact]
    public async Task Page_SetsUpAStore_ReplacesMachines_AndRestoresIt()
    {
        var examples = await GuideExample.ReadAsync(Page);
        var (server, cli) = (BuiltFiles.Output("silo", "OrleansStore.Silo"), BuiltFiles.Output("client/OrleansStore.Cli", "ostore"));

        // Building a release takes minutes, so the built programs stand in for the archive and the package.
        examples[0] = examples[0] with
        {
            Code = $"""
                . '{Repository.PathOf("tests/OrleansStore.Client.Tests/Guides/machines.sh")}' \
                  '{Repository.PathOf(".")}' '{Path.GetDirectoryName(server)}' '{Path.GetDirectoryName(cli)}'
                mkdir orleansstore && cp -R '{Repository.PathOf("infra/monitoring")}' orleansstore && touch orleansstore_0_all.deb
                for n in 1 2 3 4; do new_machine dc$n.example.com; done

                """,
        };
        Before("datacenter add dc2", KillSecondServer + "lose_machine dc2.example.com; new_machine dc2.example.com");
        Before("datacenter add dc4", "lose_machine dc3.example.com");
        Before("--restore-of", "for n in 1 2 4; do lose_machine dc$n.example.com; done; for n in 1 2 3; do new_machine dc$n.example.com; done");
        using var shell = new GuideShell(TimeSpan.FromMinutes(20)) { Launcher = NamespaceFactAttribute.Launcher };

        await shell.CheckAsync(examples);

        if (ProgramFactAttribute.Find("promtool") is { } promtool)
        {
            await ProgramRun.SucceedAsync(shell.Folder, promtool, "check", "config", "prometheus/prometheus.yml");
        }

        void Before(string command, string events)
        {
            var index = examples.IndexOf(Assert.Single(examples, example => example.Code.Contains(command, StringComparison.Ordinal)));
            examples.Insert(index, new GuideExample(examples[index].Line - 1, "sh", events + "\n", Output: null));
        }
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class NamespaceFactAttribute : FactAttribute
    {
        public static readonly string[] Launcher = ["unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"];

        public NamespaceFactAttribute() => Skip =
            new ProgramFactAttribute("bash", "curl", "jq", "ip", "unshare", "nsenter", "setpriv", "runuser", "useradd").Skip
            ?? (Environment.IsPrivilegedProcess && CanCreateBridge() ? null : "This test needs root, with the right to create network namespaces.");

        private static bool CanCreateBridge()
        {
            using var probe = Process.Start(Launcher[0], [.. Launcher[1..], "ip", "link", "add", "lan", "type", "bridge"]);
            probe.WaitForExit();
            return probe.ExitCode == 0;
        }
    }
}
