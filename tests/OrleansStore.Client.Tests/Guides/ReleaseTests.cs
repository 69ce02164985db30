using System.Runtime.InteropServices;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>The files that <c>infra/release.sh</c> builds, used as the setup page says.</summary>
[Collection(AloneCollection.Name), Trait("Category", "Slow"), Trait("Category", "Long")]
public sealed class ReleaseTests
{
    private const string Page = "infra/docs/operate/setup.md";

    // The page leaves its last server in $!.
    private const string CheckRelease = """
        set -x
        [ "$(id -u)" != 0 ]
        grep -q orleansstore/lib/libcoreclr.so /proc/$!/maps
        ostore lock job --timeout 60s -- true
        [ -z "$(grep -rF '](../../' orleansstore/docs)" ]
        dpkg-deb --raw-extract orleansstore_*.deb package
        diff -r orleansstore package/opt/orleansstore
        program=$(sed -n 's/^ExecStart=//p' package/lib/systemd/system/orleansstore.service)
        [ "$("package$program" --version)" = "OrleansStore $(dpkg-deb --field orleansstore_*.deb Version)" ]
        cp store/dc2/*.{json,pem,key} package/etc/orleansstore
        env $(sed '/^#/d; s/=/=package/' package/etc/orleansstore/orleansstore.env) "package$program" --check | grep package/etc/orleansstore/master.key

        """;

    // Building an archive takes minutes, so this test replaces the first example, which unpacks it.
    [ProgramFact("bash", "curl", "jq")]
    public async Task BuiltPrograms_RunTheSetupPage()
    {
        var examples = await GuideExample.ReadAsync(Page);
        examples[0] = new GuideExample(0, "sh", $"mkdir orleansstore && cp -R '{Repository.PathOf("infra/monitoring")}' orleansstore\n", Output: null);
        using var shell = new GuideShell(TimeSpan.FromMinutes(12));

        await shell.CheckAsync(examples);
    }

    [ProgramFact("bash", "curl", "jq", "dpkg-deb", "setpriv")]
    public async Task Archive_RunsTheSetupPage_AsAnUnprivilegedUser()
    {
        var platform = $"linux-{RuntimeInformation.OSArchitecture}".ToLowerInvariant();
        using var shell = new GuideShell(TimeSpan.FromMinutes(12)) { UsesRelease = true };
        await ProgramRun.SucceedAsync(TimeSpan.FromMinutes(20), shell.Folder, Repository.PathOf("infra/release.sh"), "--quick", ".", platform);

        await shell.CheckAsync([.. await GuideExample.ReadAsync(Page), new GuideExample(0, "sh", CheckRelease, Output: null)]);

        if (ProgramFactAttribute.Find("promtool") is { } promtool)
        {
            await ProgramRun.SucceedAsync(shell.Folder, promtool, "check", "config", "prometheus/prometheus.yml");
        }
    }
}
