using System.Runtime.InteropServices;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>The files that <c>infra/release.sh</c> builds, unpacked as the setup page says.</summary>
[Collection(AloneCollection.Name), Trait("Category", "Slow"), Trait("Category", "Long")]
public sealed class ReleaseTests
{
    private const string StartStore = """
        ostore init store --datacenter dc1=127.0.0.1 --datacenter dc2=127.0.0.1 --datacenter dc3=127.0.0.1 --backup-target main=file:backups
        for i in 1 2 3; do ostore-server --config store/dc$i/settings.json > dc$i.log 2>&1 & done
        . store/admin/env
        for i in 1 2 3; do until curl -sf --cacert "$OSTORE_CA" https://127.0.0.1:510$i/health/ready > /dev/null; do sleep 0.2; done; done
        ostore put greeting hello --timeout 60s
        ostore backup verify "$(ostore backup create --timeout 60s)" --from backups --backup-key-file store/authority/backup.key
        [ -s orleansstore/monitoring/alerts.yml ]

        """;

    // The last server is in $!.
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

    [ProgramFact("bash", "curl", "jq", "dpkg-deb", "setpriv")]
    public async Task Archive_RunsASecureStore_AsAnUnprivilegedUser()
    {
        var platform = $"linux-{RuntimeInformation.OSArchitecture}".ToLowerInvariant();
        using var shell = new GuideShell(TimeSpan.FromMinutes(12)) { UsesRelease = true };
        await ProgramRun.SucceedAsync(TimeSpan.FromMinutes(20), shell.Folder, Repository.PathOf("infra/release.sh"), "--quick", ".", platform);
        var unpack = (await GuideExample.ReadAsync(SetupPageTests.Page))[0];

        await shell.CheckAsync([unpack, new GuideExample(0, "sh", StartStore + CheckRelease, Output: null)]);
    }
}
