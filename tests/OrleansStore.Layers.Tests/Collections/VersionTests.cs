namespace OrleansStore.Layers.Tests.Collections;

/// <summary>Two versions of a program share a collection. Each call is right or throws.</summary>
[Trait("Category", "Quick")]
public sealed class VersionTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    [Fact]
    public async Task OlderProgram_NeitherReadsNorReplacesAnIncompatibleDocument()
    {
        var (old, current) = (await OpenOldAsync(), await OpenCurrentAsync(compatibleWith: 2));
        var revision = await current.PutAsync("tea", new Current("main", null, 450));
        var before = await _store.DumpAsync();

        Func<Task>[] calls =
        [
            async () => await old.GetAsync("tea"),
            async () => await old.PageAsync(10),
            async () => await old.PutAsync("tea", new Old("main", null, 1)),
            async () => await old.PutAsync("tea", new Old("main", null, 1), WriteCondition.RevisionIs(revision)),
            async () => await _store.TransactAsync(tx => old.In(tx).PutAsync("tea", new Old("main", null, 1))),
        ];
        foreach (var call in calls)
        {
            await Assert.ThrowsAsync<NotSupportedException>(call);
        }

        var plain = await Assert.ThrowsAsync<StoreException>(() => _store.WriteAsync("items/@doc/tea", """{"Price":1}"""));
        Assert.Equal(ErrorCode.InvalidDocument, plain.Code);
        Assert.Equal(before, await _store.DumpAsync());
    }

    [Fact]
    public async Task IncompatibleVersions_RefuseQueriesAndNewUniqueValues_UntilTheMigration()
    {
        var old = await OpenOldAsync();
        await old.PutAsync("1", new Old("main", "a", 1));
        Assert.Equal("1", await old.By("shop").IdsAsync());
        var current = await OpenCurrentAsync(compatibleWith: 2);

        await NeedsMigrationAsync(async () => await current.By("code").Equal("A").FirstOrDefaultAsync());
        await NeedsMigrationAsync(async () => await current.By("shop").CountAsync());
        await NeedsMigrationAsync(async () => await current.PutAsync("2", new Current("main", "A", 1)));
        await NeedsMigrationAsync(async () => await _store.TransactAsync(tx => current.In(tx).GetByAsync("code", "A")));
        await current.PutAsync("2", new Current("side", null, 1));
        await NeedsMigrationAsync(async () => await current.UpdateAsync("2", item => item with { Code = "A" }));
        await NeedsMigrationAsync(() => old.By("shop").Equal("main").IdsAsync());

        Assert.Equal(1, await current.MigrateAsync());
        Assert.Equal("1", await current.By("code").Equal("A").IdsAsync());
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await current.PutAsync("3", new Current("main", "A", 1)));
    }

    [Fact]
    public async Task Filter_OnAMemberThatADocumentLacks_Throws_IfTheProgramComputesIt()
    {
        await (await OpenOldAsync()).PutAsync("piano", new Old("main", null, 900));
        var taxed = await _store.OpenCollectionAsync<Taxed>("items", indexes => indexes.Index("shop", item => item.Shop));
        var current = await OpenCurrentAsync(compatibleWith: 1);

        await NeedsMigrationAsync(() => taxed.By("shop").Where(item => item.Gross, atLeast: 1000).IdsAsync());
        await NeedsMigrationAsync(async () => await current.By("shop").Where(item => item.Cents, atMost: 500).CountAsync());

        Assert.Equal("", await current.By("shop").Where(item => item.Cents, atMost: 500).Where(item => item.Shop, "side").IdsAsync());
        await taxed.MigrateAsync();
        Assert.Equal("piano", await taxed.By("shop").Where(item => item.Gross, atLeast: 1000).IdsAsync());
    }

    [Fact]
    public async Task Opening_IsRefusedAndChangesNothing_IfAnIndexHasOtherRules()
    {
        await _store.OpenCollectionAsync<Optional>("items", indexes => indexes.Index("gross", item => item.Gross));
        await _store.OpenCollectionAsync<Stored>("orders", indexes => indexes.Index("gross", item => item.Gross));
        var before = await _store.DumpAsync();

        await Assert.ThrowsAsync<InvalidOperationException>(() => _store.OpenCollectionAsync<Stored>("items", all => all.Index("gross", item => item.Gross)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => _store.OpenCollectionAsync<Taxed>("orders", all => all.Index("gross", item => item.Gross)));

        Assert.Equal(before, await _store.DumpAsync());
    }

    [Fact]
    public async Task Opening_AcceptsAnIndexThatRequiresItsMember_WhateverTheDefault()
    {
        var taxed = await _store.OpenCollectionAsync<Taxed>("items", indexes => indexes.Index("gross", item => item.Gross));
        await taxed.PutAsync("1", new Taxed("main", 10));

        var stored = await _store.OpenCollectionAsync<Stored>("items", indexes => indexes.Index("gross", item => item.Gross));

        Assert.Equal("1", await stored.By("gross").Equal(12).IdsAsync());
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 2)]
    [InlineData(4, 2)]
    public async Task TwoVersions_SideBySide_AreRightOrThrow(int seed, int compatibleWith)
    {
        var random = new Random(seed);
        var (old, current) = (await OpenOldAsync(), await OpenCurrentAsync(compatibleWith));
        var isCompatible = compatibleWith == 1;
        SortedDictionary<string, (Old Value, int Version)> model = [];
        for (var step = 0; step < 150; step++)
        {
            var id = $"{random.Next(4)}";
            var value = new Old(random.Next(2) == 0 ? "main" : "side", random.Next(3) == 0 ? null : $"c{random.Next(6)}", random.Next(1, 4));
            var (version, action) = (random.Next(1, 3), random.Next(6));
            var isMixed = !isCompatible && model.Values.Any(each => each.Version != version);
            var isNewer = model.GetValueOrDefault(id).Version > version;
            if (action < 2)
            {
                var isTaken = value.Code is not null && model.Any(each => each.Key != id && each.Value.Value.Code == value.Code);
                var refusal = await Record.ExceptionAsync(async () => await (version == 1 ? old.PutAsync(id, value) : current.PutAsync(id, Upgraded(value))));
                Assert.Equal(isNewer || isTaken || (isMixed && value.Code is not null), refusal is not null);
                Assert.True(refusal is null or NotSupportedException or InvalidOperationException or UniqueIndexException, $"{refusal}");
                if (refusal is null)
                {
                    model[id] = (value, version);
                }
            }
            else if (action == 2)
            {
                Assert.Equal(model.Remove(id), await (version == 1 ? old.DeleteAsync(id) : current.DeleteAsync(id)));
            }
            else if (action == 3 && isNewer && !isCompatible)
            {
                await Assert.ThrowsAsync<NotSupportedException>(async () => await old.GetAsync(id));
            }
            else if (action == 3)
            {
                var read = version == 2 ? (await current.GetAsync(id))?.Value : Upgraded((await old.GetAsync(id))?.Value);
                Assert.Equal(Upgraded(model.GetValueOrDefault(id).Value), read);
            }
            else
            {
                var (index, wanted) = value.Code is null ? ("shop", value.Shop) : ("code", value.Code);
                var query = version == 1
                    ? old.By(index).Equal(wanted).IdsAsync()
                    : current.By(index).Equal(value.Code is null ? wanted : Upgraded(value).Code).IdsAsync();
                var expected = model.Where(each => wanted == each.Value.Value.Shop || wanted == each.Value.Value.Code).Select(each => each.Key);
                await (isMixed ? NeedsMigrationAsync(() => query) : AssertIdsAsync(expected, query));
            }
        }

        [return: System.Diagnostics.CodeAnalysis.NotNullIfNotNull(nameof(item))]
        Current? Upgraded(Old? item) => item is null ? null
            : isCompatible ? new(item.Shop, item.Code, item.Price * 100, item.Price)
            : new(item.Shop, item.Code?.ToUpperInvariant(), item.Price * 100);

        static async Task AssertIdsAsync(IEnumerable<string> expected, Task<string> query) => Assert.Equal(string.Join(' ', expected), await query);
    }

    private static async Task NeedsMigrationAsync(Func<Task> call) =>
        Assert.Contains("MigrateAsync", (await Assert.ThrowsAsync<InvalidOperationException>(call)).Message);

    private Task<DocumentCollection<Old>> OpenOldAsync() =>
        _store.OpenCollectionAsync<Old>("items", indexes => indexes.Index("shop", item => item.Shop).Unique("code", item => item.Code));

    /// <summary>Version 2 adds the cents. The incompatible one also drops the price, and has its codes in upper case.</summary>
    private Task<DocumentCollection<Current>> OpenCurrentAsync(int compatibleWith) => _store.OpenCollectionAsync<Current>("items", indexes => indexes
        .Index("shop", item => item.Shop).Unique("code", item => item.Code)
        .Version(2, compatibleWith, json =>
        {
            json["Cents"] = (int)json["Price"]! * 100;
            if (compatibleWith == 2)
            {
                json["Code"] = ((string?)json["Code"])?.ToUpperInvariant();
                json.Remove("Price");
            }
        }));

    private sealed record Old(string Shop, string? Code, int Price);

    private sealed record Current(string Shop, string? Code, int Cents, int Price = 0);

    private sealed record Taxed(string Shop, int Price)
    {
        public decimal Gross => Price * 1.2m;
    }

    private sealed record Stored(decimal Gross);

    private sealed record Optional(decimal? Gross);
}
