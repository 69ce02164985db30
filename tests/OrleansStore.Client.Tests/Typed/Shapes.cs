using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Serialization;

#pragma warning disable CA1001, CA1051, CA1822, IDE0032, IDE1006 // These classes are written as those of applications are.

namespace OrleansStore.Client.Tests.Typed;

/// <summary>The kinds of classes that applications store, each with a sample. <c>Shapes.json</c> has what earlier releases did with the samples.</summary>
internal static partial class Shapes
{
    internal interface IEvent;

    public static Dictionary<string, Func<object>> Samples { get; } = new()
    {
        [nameof(Settable)] = () => new Settable { Name = "a", Count = 2 },
        [nameof(Positional)] = () => new Positional("a", [1]),
        [nameof(GetOnlyList)] = () => new GetOnlyList { Lines = { "tea" } },
        [nameof(PrefilledList)] = () => new PrefilledList { Lines = { "tea" } },
        [nameof(GetOnlyMap)] = () => new GetOnlyMap { Prices = { ["a"] = 1 } },
        [nameof(GetOnlyObject)] = () => new GetOnlyObject { Owner = { Name = "a" } },
        [nameof(GetOnlyId)] = () => new GetOnlyId(7, true),
        [nameof(PrivateSetter)] = () => Changed(new PrivateSetter(), static sample => sample.Change()),
        [nameof(Cart)] = () => Changed(new Cart(), static sample => sample.Change()),
        [nameof(FieldGetter)] = () => Changed(new FieldGetter(), static sample => sample.Change()),
        [nameof(ReadOnlyGetter)] = () => Changed(new ReadOnlyGetter(), static sample => sample.Change()),
        [nameof(CopyingGetter)] = () => Changed(new CopyingGetter(), static sample => sample.Change()),
        [nameof(SpreadGetter)] = () => Changed(new SpreadGetter(), static sample => sample.Change()),
        [nameof(FilteringGetter)] = () => Changed(new FilteringGetter(), static sample => sample.Change()),
        [nameof(IncludedField)] = () => Changed(new IncludedField(), static sample => sample.Change()),
        [nameof(HiddenSum)] = () => Changed(new HiddenSum(), static sample => sample.Change()),
        [nameof(PrivateState)] = () => Changed(new PrivateState(), static sample => sample.Change()),
        [nameof(View)] = () => Changed(new View(), static sample => sample.Change()),
        [nameof(Computed)] = () => new Computed { Price = 2 },
        [nameof(Cached)] = () => new Cached { Name = "a" },
        [nameof(Alias)] = () => new Alias { Email = "old" },
        [nameof(LooseAlias)] = () => new LooseAlias { Email = "old" },
        [nameof(EmptyEvents)] = () => Changed(new EmptyEvents(), static sample => sample.Change()),
        [nameof(EventsWithMembers)] = () => Changed(new EventsWithMembers(), static sample => sample.Change()),
        [nameof(AbstractEvents)] = () => Changed(new AbstractEvents(), static sample => sample.Change()),
        [nameof(CountedEvents)] = () => Changed(new CountedEvents(), static sample => sample.Change()),
        [nameof(IgnoredEvents)] = () => Changed(new IgnoredEvents(), static sample => sample.Change()),
        [nameof(SettableInterface)] = () => new SettableInterface { Last = new Placed() },
        [nameof(UnboundConstructor)] = () => new UnboundConstructor(3),
        [nameof(SlicedBase)] = () => new SlicedBase { Item = new Product { Id = 1, Price = 2 } },
        [nameof(Polymorphic)] = () => new Polymorphic { Item = new Circle { Marks = { 1 } } },
        [nameof(SharedSet)] = () => new SharedSet("pro"),
        [nameof(SharedView)] = () => new SharedView(),
        [nameof(PublicField)] = () => new PublicField { Note = "a", Pair = (1, "b") },
        [nameof(Folder)] = () => Changed(new Folder(), static sample => sample.Change()),
        [nameof(Gated)] = () => new Gated { Pieces = 3 },
        [nameof(Waiting)] = () => new Waiting { Pieces = 3 },
        [nameof(ServiceField)] = () => new ServiceField { Pieces = 3 },
        [nameof(EncodingField)] = () => new EncodingField { Pieces = 3 },
        [nameof(DelegateField)] = () => new DelegateField { Pieces = 3 },
        [nameof(Converted)] = () => Changed(new Converted(), static sample => sample.Change()),
        [nameof(Extended)] = () => new Extended { More = new() { ["a"] = 1 } },
        [nameof(Immutable)] = () => Changed(new Immutable(), static sample => sample.Change()),
        [nameof(Money)] = () => Money.Of(3),
        [nameof(Nested)] = () => new Nested([new() { Lines = { "tea" } }], new() { ["a"] = new() { Lines = { "cake" } } }),
        [nameof(Covered)] = () => Changed(new Covered(), static sample => sample.Change()),
        [nameof(OtherFieldName)] = () => Changed(new OtherFieldName(), static sample => sample.Change()),
        [nameof(OtherFlagName)] = () => Changed(new OtherFlagName(), static sample => sample.Change()),
        [nameof(ScalingGetter)] = () => Changed(new ScalingGetter(), static sample => sample.Change()),
        [nameof(ReversingGetter)] = () => Changed(new ReversingGetter(), static sample => sample.Change()),
        [nameof(Expiring)] = () => new Expiring { Ends = DateTimeOffset.UnixEpoch },
        [nameof(CapturedParameter)] = () => new CapturedParameter(3),
        [nameof(FieldOfTwoMembers)] = () => new FieldOfTwoMembers { Email = "old" },
        [nameof(MemberPrefix)] = () => Changed(new MemberPrefix(), static sample => sample.Change()),
        [nameof(SlicedList)] = () => new SlicedList { Title = "a" },
    };

    private static T Changed<T>(T sample, Action<T> change)
    {
        change(sample);
        return sample;
    }

    internal static class Plans
    {
        public static Dictionary<string, HashSet<string>> Features { get; } = new() { ["pro"] = ["export", "sso"] };

        public static List<string> Defaults { get; } = ["export", "sso"];

        public static void RecordHit(int line) => ArgumentOutOfRangeException.ThrowIfNegative(line);
    }

    internal sealed record Placed : IEvent;

    internal sealed record Paid(int Sum) : IEvent;

    internal abstract class Animal
    {
        public int Legs { get; set; } = 4;
    }

    internal sealed class Dog : Animal;

    internal class Entity
    {
        public int Id { get; set; }
    }

    internal sealed class Product : Entity
    {
        public int Price { get; set; }
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    internal abstract class Figure;

    internal sealed class Circle : Figure
    {
        public List<int> Marks { get; } = [];
    }

    internal sealed class Settable
    {
        public string Name { get; set; } = "";

        public int Count { get; init; }
    }

    internal sealed record Positional(string Name, List<int> Sizes);

    internal sealed class GetOnlyList
    {
        public List<string> Lines { get; } = [];
    }

    internal sealed class PrefilledList
    {
        public List<string> Lines { get; } = ["initial"];
    }

    internal sealed class GetOnlyMap
    {
        public Dictionary<string, int> Prices { get; } = new(StringComparer.OrdinalIgnoreCase);
    }

    internal sealed class GetOnlyObject
    {
        public Settable Owner { get; } = new();
    }

    internal sealed class GetOnlyId
    {
        public int Id { get; }

        public GetOnlyId()
        {
        }

        public GetOnlyId(int id, bool _) => Id = id;
    }

    internal sealed class PrivateSetter
    {
        public int Paid { get; private set; }

        public void Change() => Paid = 5;
    }

    internal sealed class Cart
    {
        public string? Name { get; set; }

        public List<string> Lines { get; } = [];

        public int Paid { get; private set; }

        public void Change() => (Name, Paid) = ("a", Lines.Count + 5);
    }

    internal sealed class FieldGetter
    {
        private readonly List<string> _lines = [];

        public IReadOnlyList<string> Lines => _lines;

        public void Change() => _lines.Add("tea");
    }

    internal sealed class ReadOnlyGetter
    {
        private readonly List<string> _lines = [];

        public IReadOnlyList<string> Lines => _lines.AsReadOnly();

        public void Change() => _lines.Add("tea");
    }

    internal sealed class CopyingGetter
    {
        private readonly List<string> _lines = [];

        public string[] Lines => _lines.ToArray();

        public void Change() => _lines.Add("tea");
    }

    internal sealed class SpreadGetter
    {
        private readonly List<string> _lines = [];

        public IReadOnlyList<string> Lines => [.. _lines];

        public void Change() => _lines.Add("tea");
    }

    internal sealed class FilteringGetter
    {
        private readonly List<int> _sizes = [];

        public IEnumerable<int> Sizes => _sizes.Where(size => size > 1);

        public void Change() => _sizes.AddRange(1, 2);
    }

    internal sealed class IncludedField
    {
        [JsonInclude]
        internal List<string> Stored = [];

        public IReadOnlyList<string> Lines => [.. Stored];

        public void Change() => Stored.Add("tea");
    }

    internal sealed class HiddenSum
    {
        private readonly List<int> _amounts = [];

        public int Sum => _amounts.Sum();

        public void Change() => _amounts.Add(2);
    }

    internal sealed class PrivateState
    {
        private string? _hash;

        public string? Name { get; set; }

        public bool Accepts(string hash) => _hash == hash;

        public void Change() => (Name, _hash) = ("a", "h");
    }

    internal sealed class View
    {
        private readonly List<int> _sizes = [];

        public View() => Sizes = _sizes.AsReadOnly();

        public IReadOnlyList<int> Sizes { get; }

        public void Change() => _sizes.Add(7);
    }

    internal sealed class Computed
    {
        public int Price { get; set; }

        public int Twice => 2 * Price;
    }

    internal sealed class Cached
    {
        private string? _upper;

        public string Name { get; set; } = "";

        public string Upper => _upper ??= Name.ToUpperInvariant();
    }

    internal sealed class Alias
    {
        private string _email = "";

        public string Email { get => _email; set => _email = value.Trim(); }

        public string Login => _email;
    }

    internal sealed class LooseAlias
    {
        private string? _email;

        public string Email { get => _email ?? "none"; set => _email = value.Trim(); }

        public string? Login => _email;
    }

    internal sealed class EmptyEvents
    {
        private readonly List<IEvent> _events = [];

        public int Id { get; set; }

        public IReadOnlyCollection<IEvent> Events => _events.AsReadOnly();

        public void Change() => _events.Add(new Placed());
    }

    internal sealed class EventsWithMembers
    {
        private readonly List<IEvent> _events = [];

        public IReadOnlyCollection<IEvent> Events => _events;

        public void Change() => _events.Add(new Paid(5));
    }

    internal sealed class AbstractEvents
    {
        public List<Animal> Events { get; } = [];

        public int Id { get; private set; }

        public void Change()
        {
            Events.Add(new Dog());
            Id = 3;
        }
    }

    internal sealed class CountedEvents
    {
        private readonly List<IEvent> _events = [];

        public IReadOnlyList<IEvent> Events => [.. _events];

        public int EventCount => _events.Count;

        public void Change() => _events.Add(new Placed());
    }

    internal sealed class IgnoredEvents
    {
        private readonly List<IEvent> _events = [];

        public int Id { get; set; }

        [JsonIgnore]
        public IReadOnlyList<IEvent> Events => _events;

        public void Change() => _events.Add(new Paid(5));
    }

    internal sealed class SettableInterface
    {
        public IEvent? Last { get; set; }
    }

    internal sealed class UnboundConstructor(int seed)
    {
        public int Id { get; set; } = seed;
    }

    internal sealed class SlicedBase
    {
        public Entity? Item { get; set; }
    }

    internal sealed class Polymorphic
    {
        public Figure? Item { get; set; }
    }

    internal sealed record SharedSet(string Plan)
    {
        public HashSet<string> Features { get; } = Plans.Features[Plan];
    }

    internal sealed class SharedView
    {
        public IReadOnlyList<string> Features { get; } = Plans.Defaults.AsReadOnly();
    }

    internal sealed class PublicField
    {
        public string? Note;

        public (int, string) Pair { get; set; }
    }

    internal sealed class Folder
    {
        public Folder? Parent;

        public string? Note;

        public List<Folder> Children { get; set; } = [];

        public void Change() => Children.Add(new() { Parent = this, Note = "child" });
    }

    internal sealed class Gated
    {
        public readonly SemaphoreSlim Gate = new(1);

        public int Pieces { get; set; }
    }

    internal sealed class Waiting
    {
        public Task<int> Result = Task.FromException<int>(new TimeoutException());

        public int Pieces { get; set; }
    }

    internal sealed class ServiceField
    {
        public IComparer<string> Order = StringComparer.Ordinal;

        public int Pieces;
    }

    internal sealed class EncodingField
    {
        public Encoding Text = Encoding.UTF8;

        public int Pieces { get; set; }
    }

    internal sealed class DelegateField
    {
        public Action? Changed = static () => { };

        public int Pieces { get; set; }
    }

    internal sealed class Converted
    {
        [JsonConverter(typeof(JsonStringEnumConverter<DayOfWeek>))]
        public DayOfWeek Day { get; private set; }

        public void Change() => Day = DayOfWeek.Friday;
    }

    internal sealed class Extended
    {
        [JsonExtensionData]
        public Dictionary<string, object>? More { get; set; }
    }

    internal sealed class Immutable
    {
        public ImmutableArray<int> Sizes { get; private set; } = [];

        public void Change() => Sizes = [2];
    }

    internal struct Money
    {
        public int Cents { get; private set; }

        public static Money Of(int cents) => new() { Cents = cents };
    }

    internal sealed record Nested(List<GetOnlyList> Carts, Dictionary<string, GetOnlyList> ByName);

    internal sealed class Covered
    {
        private readonly List<string> _lines = [];

        public IReadOnlyList<string> Lines
        {
            get
            {
                // Code coverage inserts such a call.
                Plans.RecordHit(1000);
                return _lines;
            }
        }

        public void Change() => _lines.Add("tea");
    }

    internal sealed class OtherFieldName
    {
        private readonly List<string> _items = [];

        public IReadOnlyList<string> Lines => _items;

        public void Change() => _items.Add("tea");
    }

    internal sealed class OtherFlagName
    {
        private bool _frozen;

        public bool IsFrozen => _frozen;

        public void Change() => _frozen = true;
    }

    internal sealed class ScalingGetter
    {
        private int _price;

        public int Price => 2 * _price;

        public void Change() => _price = 3;
    }

    internal sealed class ReversingGetter
    {
        private readonly List<int> _steps = [];

        public IEnumerable<int> Steps => Enumerable.Reverse(_steps);

        public void Change() => _steps.AddRange(1, 2);
    }

    internal sealed class Expiring
    {
        private readonly string _salt = "s";

        public DateTimeOffset Ends { get; set; }

        public bool IsValid => Ends > DateTimeOffset.UtcNow;

        public string Sign() => _salt;
    }

    internal readonly struct CapturedParameter(int cents)
    {
        public int Cents => cents;
    }

    internal sealed class FieldOfTwoMembers
    {
        private string _login = "";

        public string Email { get => _login; set => _login = value.Trim(); }

        public string Login => _login;
    }

    internal sealed class MemberPrefix
    {
        private readonly HashSet<int> m_Sizes = [];

        public IReadOnlySet<int> Sizes => m_Sizes;

        public void Change() => m_Sizes.Add(4);
    }

    internal sealed class SlicedList : List<int>
    {
        public string? Title { get; set; }
    }

    [JsonSerializable(typeof(OtherFieldName))]
    [JsonSerializable(typeof(OtherFlagName))]
    [JsonSerializable(typeof(ScalingGetter))]
    [JsonSerializable(typeof(ReversingGetter))]
    [JsonSerializable(typeof(Expiring))]
    [JsonSerializable(typeof(CapturedParameter))]
    [JsonSerializable(typeof(FieldOfTwoMembers))]
    [JsonSerializable(typeof(MemberPrefix))]
    [JsonSerializable(typeof(SlicedList))]
    [JsonSerializable(typeof(Settable))]
    [JsonSerializable(typeof(Positional))]
    [JsonSerializable(typeof(GetOnlyList))]
    [JsonSerializable(typeof(PrefilledList))]
    [JsonSerializable(typeof(GetOnlyMap))]
    [JsonSerializable(typeof(GetOnlyObject))]
    [JsonSerializable(typeof(GetOnlyId))]
    [JsonSerializable(typeof(PrivateSetter))]
    [JsonSerializable(typeof(Cart))]
    [JsonSerializable(typeof(FieldGetter))]
    [JsonSerializable(typeof(ReadOnlyGetter))]
    [JsonSerializable(typeof(CopyingGetter))]
    [JsonSerializable(typeof(SpreadGetter))]
    [JsonSerializable(typeof(FilteringGetter))]
    [JsonSerializable(typeof(IncludedField))]
    [JsonSerializable(typeof(HiddenSum))]
    [JsonSerializable(typeof(PrivateState))]
    [JsonSerializable(typeof(View))]
    [JsonSerializable(typeof(Computed))]
    [JsonSerializable(typeof(Cached))]
    [JsonSerializable(typeof(Alias))]
    [JsonSerializable(typeof(LooseAlias))]
    [JsonSerializable(typeof(EmptyEvents))]
    [JsonSerializable(typeof(EventsWithMembers))]
    [JsonSerializable(typeof(AbstractEvents))]
    [JsonSerializable(typeof(CountedEvents))]
    [JsonSerializable(typeof(IgnoredEvents))]
    [JsonSerializable(typeof(SettableInterface))]
    [JsonSerializable(typeof(UnboundConstructor))]
    [JsonSerializable(typeof(SlicedBase))]
    [JsonSerializable(typeof(Polymorphic))]
    [JsonSerializable(typeof(SharedSet))]
    [JsonSerializable(typeof(SharedView))]
    [JsonSerializable(typeof(PublicField))]
    [JsonSerializable(typeof(Folder))]
    [JsonSerializable(typeof(Gated))]
    [JsonSerializable(typeof(Waiting))]
    [JsonSerializable(typeof(ServiceField))]
    [JsonSerializable(typeof(EncodingField))]
    [JsonSerializable(typeof(DelegateField))]
    [JsonSerializable(typeof(Converted))]
    [JsonSerializable(typeof(Extended))]
    [JsonSerializable(typeof(Immutable))]
    [JsonSerializable(typeof(Money))]
    [JsonSerializable(typeof(Nested))]
    [JsonSerializable(typeof(Covered))]
    [JsonSerializable(typeof(System.Text.Json.JsonElement))]
    internal sealed partial class ShapeJson : JsonSerializerContext;
}
