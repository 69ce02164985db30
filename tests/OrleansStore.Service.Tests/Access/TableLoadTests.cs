using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Tests.Access;

[Trait("Category", "Unit")]
public sealed class TableLoadTests
{
    private const int Names = 4;

    [Fact]
    public void LoadOverAnEarlierTable_EqualsAFreshLoad_ForRandomTables()
    {
        var (random, table) = (new SplitMix64(1), AccessTable.Empty);
        for (var round = 0; round < 500; round++)
        {
            // The shift hands the ids, tokens and subjects to other records.
            var shift = random.Next(2);
            var records = Enumerable.Range(0, Names).SelectMany(number => RecordsOf(number, (number + shift) % Names))
                .Where(_ => random.Next(4) > 0)
                .Select(put => StoredTable.RecordOf(put.Key, random.Next(20) > 0 ? put.Value : "damaged"u8.ToArray()))
                .ToList();
            var (earlier, described, load) = (table, Describe(table), new TableLoad(table));

            load.Add(records);
            table = load.Finish();

            Assert.Equal(Describe(AccessRecords.ToTable(records)), Describe(table));
            Assert.Equal(described, Describe(earlier));
        }

        Assert.Equal(Describe(AccessTable.Empty), Describe(new TableLoad(table).Finish()));
    }

    private static Operation[] RecordsOf(int number, int id) =>
    [
        AccessRecords.Put(new AccessUser(id == 0 ? AccessUser.AnonymousName : $"u{number}") { Id = (ulong)id, Roles = [$"r{id}"] }),
        AccessRecords.Put(new AccessRole($"r{number}") { Rights = id == 1 ? StoreRights.Admin : StoreRights.Monitor }),
        AccessRecords.Put(new StoredCredential(new($"t{number}", "user", CredentialKind.Token), (ulong)id, HashOf(id)) { Salt = [1] }),
        AccessRecords.Put(new StoredCredential(new($"s{number}", "user", CredentialKind.OpenId) { Subject = $"{id}" }, (ulong)id, null)),
    ];

    private static TokenHash HashOf(int id) => TokenHash.Of(AccessTokens.Prefix.PadRight(AccessTokens.Length, (char)('A' + id)));

    private static List<string> Describe(AccessTable table) =>
    [
        $"{table.UserCount} {table.RoleCount} {table.CredentialCount} {table.UnreadableRecords} {table.MemoryBytes} {table.HasAdministrator(WallTime.Zero)}",
        .. table.Users.Select(user => $"{user.Name} {user.Id} {table.GrantsOf(user).Rights} {table.CredentialsOf(user.Id).Length}"),
        .. table.Credentials.Select(static each => $"{each.Info.Id} {each.UserId}"),
        .. Enumerable.Range(0, Names).Select(id => $"{table.FindUser((ulong)id)?.Name} {table.FindToken(HashOf(id))?.Info.Id} "
            + $"{table.FindPassword((ulong)id)?.Info.Id} {table.FindSubject(CredentialKind.OpenId, $"{id}")?.Info.Id}"),
    ];
}
