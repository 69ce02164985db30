using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client.Tests.Typed;

/// <summary>An update keeps the stored members that its type lacks if it is sure, and otherwise throws.</summary>
[Trait("Category", "Unit")]
public sealed class MergeTests
{
    [Fact]
    public void Discriminator_StaysFirst_AndIsReadAnywhere()
    {
        Assert.Equal("""{"$type":"dog","Age":4}""", Update<Dog>("""{"$type":"dog","Age":3}""", static _ => new Dog(4)));
        Assert.Equal("""{"$type":"dog","Age":4}""", Update<Pet>("""{"Age":3,"$type":"dog"}""", static pet => new Dog(((Dog)pet).Age + 1)));
    }

    [Fact]
    public void AnotherDerivedType_InheritsNoMembers() =>
        Assert.Equal("""{"$type":"cat"}""", Update<Pet>("""{"$type":"dog","Age":3,"Breed":"pug"}""", static _ => new Cat()));

    [Fact]
    public void FormerName_DoesNotUndoTheUpdate() =>
        Assert.Equal("""{"Email":"new"}""", Update<Renamed>("""{"Mail":"old"}""", static _ => new() { Email = "new" }));

    [Fact]
    public void Encoder_AppliesToKeptMembers() => Assert.Equal(
        """{"Age":4,"Name":"Шарик"}""",
        Update<Dog>("""{"Age":3,"Name":"Шарик"}""", static _ => new Dog(4), new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }));

    [Fact]
    public void RemovedEntryOfADictionary_StaysRemoved() => Assert.Equal(
        """{"b":{"Age":5,"Name":"Rex"}}""",
        Update<Dictionary<string, Dog>>("""{"a":{"Age":1},"b":{"Age":2,"Name":"Rex"}}""", static _ => new() { ["b"] = new(5) }));

    // Each stored element has a name that the type lacks. Ages repeat, so some elements look the same to it.
    [Fact, Trait("Category", "Property")]
    public void RandomChangesOfAList_NeverMoveOrDropAMember()
    {
        var (random, merged) = (new Random(743), 0);
        for (var round = 0; round < 2000; round++)
        {
            List<(int Age, string? Name)> dogs = [.. Enumerable.Range(0, random.Next(1, 5)).Select(i => (i * random.Next(2), (string?)$"dog {i}"))];
            var stored = new JsonArray([.. dogs.Select(static dog => new JsonObject { ["Age"] = dog.Age, ["Name"] = dog.Name })]).ToJsonString();
            var index = random.Next(dogs.Count);
            switch (random.Next(4))
            {
                case 0:
                    dogs.RemoveAt(index);
                    break;
                case 1:
                    dogs.Insert(index, (100, null));
                    break;
                case 2:
                    dogs[index] = (100, dogs[index].Name);
                    break;
                default:
                    dogs = [.. dogs.OrderByDescending(static dog => dog.Age)];
                    break;
            }

            string? json = null;
            var error = Record.Exception(() => json = Update<List<Dog>>(stored, _ => dogs.ConvertAll(static dog => new Dog(dog.Age))));
            if (error is null)
            {
                merged++;
                Assert.Equal(dogs, JsonNode.Parse(json!)!.AsArray().Select(static dog => ((int)dog!["Age"]!, (string?)dog["Name"])));
            }
            else
            {
                Assert.Matches(@"\$\[\d\]\.Name.*JsonExtensionData", Assert.IsType<NotSupportedException>(error).Message);
            }
        }

        Assert.InRange(merged, 1000, 1500);
    }

    private static string Update<T>(string stored, Func<T, T> change, JsonSerializerOptions? options = null)
    {
        var (serializer, bytes) = (JsonValueSerializer<T>.ByReflection(options), Encoding.UTF8.GetBytes(stored));
        return Encoding.UTF8.GetString(serializer.ToBytes(change(serializer.Deserialize(bytes)), bytes).Span);
    }

    [JsonDerivedType(typeof(Dog), "dog")]
    [JsonDerivedType(typeof(Cat), "cat")]
    private abstract record Pet;

    private sealed record Dog(int Age) : Pet;

    private sealed record Cat : Pet;

    private sealed class Renamed
    {
        public string? Email { get; set; }

        public string? Mail { set => Email = value; }
    }
}
